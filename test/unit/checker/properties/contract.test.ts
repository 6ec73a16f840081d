import { contract } from '../../../../src/checker/index.ts';
import { accepts, describeProperty, rejects } from '../../../support/property-suite.ts';

describeProperty(
  contract,
  [
    rejects('contract/asserted', 'a program whose own assertion fails', 's1 breaks asserted'),
    rejects('contract/threw', 'a handler that throws', 's1 breaks threw'),
    rejects('contract/limit-exceeded', 'a handler without end', 's1 breaks limit-exceeded'),
    rejects('contract/flood', 'packets that lead to more and more of them', 's1 breaks flood'),
    rejects('contract/not-quiescent', 'a system that never becomes quiescent', 's1 breaks not-quiescent'),
    rejects('contract/asynchronous', 'a handler that returns a thenable', 'c1 breaks asynchronous'),
    rejects('contract/banned', 'a handler that looks at a real clock', 'c1 breaks banned'),
    rejects('contract/misused', 'a Host used outside its handlers', 's2 breaks misused'),
    rejects('contract/impure', 'a packet that is no plain data', 's2 breaks impure'),
    rejects('contract/misread', 'a disk reader that contradicts itself', 's1 breaks misread'),
    rejects(
      'contract/impure',
      'a message that is written into after it was delivered',
      'c1 broadcasts a\n s1 applies a at 1\n c1 c2 c3 deliver a at 1\n spoils a\n ended',
    ),
    rejects('contract/misread', 'a codec that takes garbage for a packet', 's2 breaks misread'),
    rejects(
      ['contract/threw', 'contract/banned'],
      'contractViolations of two kinds',
      's1 breaks banned\n s1 breaks threw',
    ),
    rejects('contract/banned', 'a module that breaks the contract while it is loaded', 'world breaks banned'),
  ],
  [
    accepts('nothing happens', ''),
    accepts('nodes boot, crash and boot again', 's1 crashes\n s1 boots\n c1 crashes\n c1 boots'),
    accepts('a broadcast', 'c1 broadcasts a\n s1 applies a at 1\n c1 c2 c3 deliver a at 1'),
  ],
);
