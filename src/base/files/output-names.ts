/** The names by which the file system of a program recognizes tutti's own output. */

/** This file lists the output in its folder, one name per line. */
export const markerName = '.tutti-output';
export const wholeFolder = '.';

/** A file that `writeAtomically` has not renamed yet, or the lock for saving a failure file. */
export const tempName = /\.[0-9a-f]{8}\.part$|^\.previous\.lock-\d+$/;
