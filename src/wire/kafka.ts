/** The requests of Kafka, and the error codes in some responses: https://kafka.apache.org/protocol */
import { integerAt, textOrSize, varintAt, type WireProtocol } from './decoder.ts';

/** The request names, indexed by API key. */
const requests = `Produce Fetch ListOffsets Metadata LeaderAndIsr StopReplica UpdateMetadata ControlledShutdown
  OffsetCommit OffsetFetch FindCoordinator JoinGroup Heartbeat LeaveGroup SyncGroup DescribeGroups ListGroups
  SaslHandshake ApiVersions CreateTopics DeleteTopics DeleteRecords InitProducerId OffsetForLeaderEpoch
  AddPartitionsToTxn AddOffsetsToTxn EndTxn WriteTxnMarkers TxnOffsetCommit DescribeAcls CreateAcls DeleteAcls
  DescribeConfigs AlterConfigs AlterReplicaLogDirs DescribeLogDirs SaslAuthenticate CreatePartitions
  CreateDelegationToken RenewDelegationToken ExpireDelegationToken DescribeDelegationToken DeleteGroups ElectLeaders
  IncrementalAlterConfigs AlterPartitionReassignments ListPartitionReassignments OffsetDelete DescribeClientQuotas
  AlterClientQuotas DescribeUserScramCredentials AlterUserScramCredentials Vote BeginQuorumEpoch EndQuorumEpoch
  DescribeQuorum AlterPartition UpdateFeatures Envelope FetchSnapshot DescribeCluster DescribeProducers
  BrokerRegistration BrokerHeartbeat UnregisterBroker DescribeTransactions ListTransactions AllocateProducerIds
  ConsumerGroupHeartbeat ConsumerGroupDescribe ControllerRegistration GetTelemetrySubscriptions PushTelemetry
  AssignReplicasToDirs ListConfigResources DescribeTopicPartitions ShareGroupHeartbeat ShareGroupDescribe ShareFetch
  ShareAcknowledge`.split(/\s+/);

/**
 * For each response: the first version with compact lengths and tagged fields, and its fields up to the last error code.
 * A number skips so many bytes, and `[ … ]` is an array of structures. `s` is a string, and `b` bytes.
 * `error`, `topic`, `partition` and `offset` are shown. `@3` or `@0-9` gives the versions of a field.
 */
const responses: Readonly<Record<string, readonly [number, string]>> = {
  Produce: [9, '[ topic@0-12 16@13 [ partition error offset 8@2 8@5 [@8 4 s ] s@8 ] ]'],
  Fetch: [12, '4@1 error@7 4@7 [ s@0-12 16@13 [ 4 error 8 8@4 8@5 [@4 16 ] 4@11 b ] ]'],
  Heartbeat: [4, '4@1 error'],
};

/** The default of Kafka's `socket.request.max.bytes`. */
const maxMessageBytes = 100 << 20;
const maxVersion = 20;
const allReplicas = 0xffff;

interface Request {
  readonly name: string;
  readonly version: number;
}

/** The first request must have a client id, which clients send by default. Any few small numbers look like a header. */
export const kafka: WireProtocol = (firstBytes) => {
  const idLength = integerAt(firstBytes, 12, 2);
  const clientId = firstBytes.slice(14, 14 + idLength);
  const hasClientId = clientId.length === idLength && /^[ -~]+$/.test(clientId);
  const length = lengthOf(firstBytes) ?? 0;
  if (!hasClientId || length < 14 + idLength || requestOf(firstBytes) === undefined) return undefined;
  /** By correlation id. A response does not name its request. */
  const open = new Map<number, Request>();
  return {
    lengthOf,
    describe(message, isClient) {
      const id = integerAt(message, isClient ? 8 : 4, 4);
      const request = isClient ? requestOf(message) : open.get(id);
      if (request === undefined) return { text: `${message.length} bytes` };
      const isHeartbeat = request.name.endsWith('Heartbeat');
      if (isClient) {
        open.set(id, request);
        return {
          text: request.name === 'Produce' ? `Produce acks=${acksOf(message, request)}` : request.name,
          isHeartbeat,
        };
      }
      open.delete(id);
      const outcome = outcomeOf(message, request);
      return {
        text: [request.name, 'response', ...outcome].join(' '),
        isHeartbeat: isHeartbeat && outcome.length === 0,
      };
    },
  };
};

function lengthOf(bytes: string): number | undefined {
  const length = integerAt(bytes, 0, 4);
  return length > maxMessageBytes ? undefined : 4 + length;
}

function requestOf(message: string): Request | undefined {
  const name = requests[integerAt(message, 4, 2)];
  const version = integerAt(message, 6, 2);
  return name !== undefined && version <= maxVersion ? { name, version } : undefined;
}

/** `acks` follows the client id and the transactional id. */
function acksOf(message: string, request: Request): string {
  const header = new Reader(message, 12, false);
  header.sized(2);
  const body = new Reader(message, header.offset, isFlexible(request));
  body.skipTaggedFields();
  if (request.version >= 3) body.sized(2);
  const acks = body.integer(2);
  return acks === allReplicas ? 'all' : `${acks}`;
}

function isFlexible({ name, version }: Request): boolean {
  return version >= (responses[name]?.[0] ?? 0);
}

/** The errors in a response. For Produce, also the partitions and their offsets. */
function outcomeOf(message: string, request: Request): readonly string[] {
  const fields = responses[request.name]?.[1].split(' ');
  if (fields === undefined) return ['(result not decoded)'];
  const reader = new Reader(message, 8, isFlexible(request));
  const words: string[] = [];
  let topic = '';
  /** Reads one structure, or only passes its fields if it is absent. Returns the index of its `]`. */
  const readStructure = (firstIndex: number, isPresent: boolean): number => {
    let index = firstIndex;
    for (; index < fields.length && fields[index] !== ']'; index++) {
      const [type = '', from = 0, to = maxVersion] = fields[index]?.split(/[@-]/) ?? [];
      const isRead = isPresent && !reader.isAtEnd && Number(from) <= request.version && request.version <= Number(to);
      if (isRead) readField(type, index);
      if (type === '[') index = readStructure(index + 1, false);
    }
    return index;
  };
  const readField = (type: string, index: number): void => {
    if (type === '[') {
      for (let count = reader.length(4); count > 0 && !reader.isAtEnd; count--) {
        readStructure(index + 1, true);
        reader.skipTaggedFields();
      }
    } else if (type === 'error') {
      const code = reader.integer(2);
      if (code > 0) words.push(`error ${(code << 16) >> 16}`);
    } else if (type === 'offset') {
      const offset = reader.integer(8);
      if (!words.at(-1)?.startsWith('error')) words.push(`offset ${offset}`);
    } else if (type === 'topic') topic = textOrSize(reader.sized(2));
    else if (type === 'partition') words.push(`${topic || 'partition'}-${reader.integer(4)}`);
    else if (type === 's' || type === 'b') reader.sized(type === 's' ? 2 : 4);
    else reader.take(Number(type));
  };
  reader.skipTaggedFields();
  readStructure(0, true);
  return request.name === 'Produce' ? words : [...new Set(words)];
}

class Reader {
  offset: number;
  readonly #bytes: string;
  readonly #isFlexible: boolean;

  constructor(bytes: string, offset: number, isFlexible: boolean) {
    this.offset = offset;
    this.#bytes = bytes;
    this.#isFlexible = isFlexible;
  }

  get isAtEnd(): boolean {
    return !(this.offset < this.#bytes.length);
  }

  take(size: number): string {
    this.offset += size;
    return this.#bytes.slice(this.offset - size, this.offset);
  }

  integer(size: number): number {
    return integerAt(this.take(size), 0, size);
  }

  /** The length of a string or an array, which is 0 for null. It has `size` bytes unless it is compact. */
  length(size: number): number {
    const length = this.#isFlexible ? this.#varint() - 1 : this.integer(size);
    return length >= 0 && length < 256 ** size - 1 ? length : 0;
  }

  sized(size: number): string {
    return this.take(this.length(size));
  }

  skipTaggedFields(): void {
    for (let count = this.#isFlexible ? this.#varint() : 0; count > 0 && !this.isAtEnd; count--) {
      this.#varint();
      this.take(this.#varint());
    }
  }

  #varint(): number {
    if (this.isAtEnd) return 0;
    const { value, end } = varintAt(this.#bytes, this.offset);
    this.offset = end;
    return value;
  }
}
