/** Path resolution as in path_resolution(7), for any tree of directories. */
import type { FailedCall } from '../failure.ts';
import type { FileKind } from './calls.ts';

interface TreeNode<Node> {
  readonly kind: FileKind;
  readonly parent: Node;
  /** Only for a symbolic link. */
  readonly target: string;
}

interface Tree<Node> {
  readonly root: Node;
  child(directory: Node, name: string): Node | undefined;
  /** The directory that `..` leads to. Default: `parent`. */
  parentOf?(directory: Node): Node;
}

/** The final component of a path, and its directory. The name may be `.` or `..`. */
export interface Location<Node> {
  readonly directory: Node;
  readonly name: string;
  readonly node: Node | undefined;
  readonly hasFinalSlash: boolean;
}

const maxLinks = 40;
const maxNameBytes = 255;
const maxPathBytes = 4_095;

/**
 * The final component need not exist. `follows` says whether it is followed if it is a symbolic link. `path` starts at
 * the root of the tree, but `..` stops at `jail`, and absolute links start there: see chroot(2).
 */
export function locate<Node extends TreeNode<Node>>(
  tree: Tree<Node>,
  path: string,
  follows: boolean,
  jail = tree.root,
): Location<Node> | FailedCall {
  if (path === '') return { errno: 'ENOENT' };
  if (isLongerThan(path, maxPathBytes)) return { errno: 'ENAMETOOLONG' };
  const names = namesOf(path);
  let hasFinalSlash = path.endsWith('/');
  let directory = tree.root;
  for (let links = 0; links <= maxLinks;) {
    const name = names.shift() ?? '.';
    if (isLongerThan(name, maxNameBytes)) return { errno: 'ENAMETOOLONG' };
    const stays = name === '.' || (name === '..' && directory === jail);
    const node = stays ? directory : name === '..' ? parentOf(tree, directory) : tree.child(directory, name);
    const isLast = names.length === 0;
    if (node?.kind === 'symlink' && (follows || !isLast)) {
      links++;
      names.unshift(...namesOf(node.target));
      hasFinalSlash ||= isLast && node.target.endsWith('/');
      if (node.target.startsWith('/')) directory = jail;
    } else if (isLast) return { directory, name, node, hasFinalSlash };
    else if (node?.kind === 'directory') directory = node;
    else return { errno: node === undefined ? 'ENOENT' : 'ENOTDIR' };
  }
  return { errno: 'ELOOP' };
}

/** Like `locate`, for a path that must exist. */
export function find<Node extends TreeNode<Node>>(tree: Tree<Node>, path: string, follows: boolean): Node | FailedCall {
  const location = locate(tree, path, follows || path.endsWith('/'));
  if ('errno' in location) return location;
  const { node, hasFinalSlash } = location;
  if (node === undefined) return { errno: 'ENOENT' };
  return hasFinalSlash && node.kind !== 'directory' ? { errno: 'ENOTDIR' } : node;
}

function parentOf<Node extends TreeNode<Node>>(tree: Tree<Node>, directory: Node): Node {
  return tree.parentOf?.(directory) ?? directory.parent;
}

/** In UTF-8, a code unit takes at most three bytes. */
function isLongerThan(text: string, maxBytes: number): boolean {
  return text.length * 3 > maxBytes && Buffer.byteLength(text) > maxBytes;
}

function namesOf(path: string): string[] {
  return path.split('/').filter((name) => name !== '');
}
