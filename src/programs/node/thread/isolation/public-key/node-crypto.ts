/** Node's own `crypto`, and the keys behind the arguments of its functions. */
import type { KeyObject } from 'node:crypto';
import { internal, type NodeInternal } from '../../system.ts';

/** An import would load the module in each process. */
export const nodeCrypto = (): typeof import('node:crypto') => internal('crypto');

/** The key of a call that has succeeded: a `KeyObject`, a `CryptoKey` or an encoded key, alone or among options. */
export function keyObjectOf(given: NodeInternal, parse: 'createPrivateKey' | 'createPublicKey'): KeyObject {
  const keys = internal('internal/crypto/keys');
  const key = given.key ?? given;
  if (keys.isKeyObject(key)) return key;
  if (!keys.isCryptoKey(key)) return keys[parse](given);
  // `KeyObject.from` would print a warning for a key that is not extractable.
  const KeyClass = key.type === 'private' ? keys.PrivateKeyObject : keys.PublicKeyObject;
  return new KeyClass(keys.getCryptoKeyHandle(key));
}

export function digestOf(hash: string, bytes: Uint8Array): Buffer {
  return nodeCrypto().createHash(hash).update(bytes).digest();
}
