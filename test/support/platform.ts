/** Windows has no POSIX shell, signals or file modes, and a symbolic link needs a privilege. */
export const isWindows = process.platform === 'win32';
