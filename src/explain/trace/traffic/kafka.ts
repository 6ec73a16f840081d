/**
 * The requests of Kafka: https://kafka.apache.org/protocol. A response does not name its request, so only the response
 * to Produce is recognized, by its shape.
 */
import { type Decoder, integerAt } from './decoder.ts';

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

/** The errors that faults cause in a response to Produce. */
const errors = new Map([
  [3, 'UNKNOWN_TOPIC_OR_PARTITION'],
  [5, 'LEADER_NOT_AVAILABLE'],
  [6, 'NOT_LEADER_OR_FOLLOWER'],
  [7, 'REQUEST_TIMED_OUT'],
  [10, 'MESSAGE_TOO_LARGE'],
  [19, 'NOT_ENOUGH_REPLICAS'],
  [20, 'NOT_ENOUGH_REPLICAS_AFTER_APPEND'],
  [45, 'OUT_OF_ORDER_SEQUENCE_NUMBER'],
  [46, 'DUPLICATE_SEQUENCE_NUMBER'],
  [47, 'INVALID_PRODUCER_EPOCH'],
  [56, 'KAFKA_STORAGE_ERROR'],
  [59, 'UNKNOWN_PRODUCER_ID'],
]);

/** The default of Kafka's `socket.request.max.bytes`. */
const maxMessageBytes = 100 << 20;
const maxVersion = 20;
/** From this version on, Produce has compact strings and tagged fields. */
const firstFlexibleVersion = 9;
const acksNames = new Map([
  [0, '0'],
  [1, '1'],
  [0xffff, 'all'],
]);

export const decodeKafka: Decoder = (bytes) => {
  const length = 4 + integerAt(bytes, 0, 4);
  if (!(length <= maxMessageBytes)) return undefined;
  const message = bytes.slice(4, length);
  const text = describeProduceResponse(message) ?? describeRequest(message);
  return text === undefined
    ? undefined
    : { text, length, isHeartbeat: requests[integerAt(message, 0, 2)]?.endsWith('Heartbeat') === true };
};

/**
 * Recognizes a request only if it has a client id, which clients send by default. Without one, any few small numbers
 * would look like a header.
 */
function describeRequest(message: string): string | undefined {
  const name = requests[integerAt(message, 0, 2)];
  const version = integerAt(message, 2, 2);
  const clientId = nameAt(message, 10, integerAt(message, 8, 2));
  if (version > maxVersion || clientId === undefined) return undefined;
  if (name !== 'Produce') return name;
  const acks = acksNames.get(acksOf(message.slice(10 + clientId.length), version));
  return acks && `Produce acks=${acks}`;
}

/**
 * Reads the `acks` field, which follows the transactional id. Returns NaN if that id is an empty string, because many
 * responses would otherwise be mistaken for Produce requests.
 */
function acksOf(body: string, version: number): number {
  if (version < 3) return Number.NaN;
  if (version >= firstFlexibleVersion) return integerAt(body, 2 + Math.max(0, body.charCodeAt(1) - 1), 2);
  const idLength = integerAt(body, 0, 2);
  return idLength === 0 ? Number.NaN : integerAt(body, idLength === 0xffff ? 2 : 2 + idLength, 2);
}

/**
 * Describes a Produce response (versions 5 to 12) for one partition. Responses to other requests can begin the same
 * way, but have fewer bytes after the topic.
 */
function describeProduceResponse(message: string): string | undefined {
  const isFlexible = message.startsWith('\0\x02', 4);
  const oneItem = isFlexible ? '\x02' : '\0\0\0\x01';
  const topicAt = isFlexible ? 7 : 10;
  const topicLength = isFlexible ? message.charCodeAt(6) - 1 : integerAt(message, 8, 2);
  const topic = isFlexible || message.startsWith(oneItem, 4) ? nameAt(message, topicAt, topicLength) : undefined;
  if (topic === undefined || !message.startsWith(oneItem, topicAt + topicLength)) return undefined;
  const partition = message.slice(topicAt + topicLength + oneItem.length);
  if (partition.length < 34) return undefined;
  const error = integerAt(partition, 4, 2);
  const outcome = error === 0 ? `offset ${integerAt(partition, 6, 8)}` : `error ${errors.get(error) ?? error}`;
  return `Produce response ${topic}-${integerAt(partition, 0, 4)} ${outcome}`;
}

function nameAt(bytes: string, offset: number, length: number): string | undefined {
  const name = bytes.slice(offset, offset + length);
  return name.length === length && /^[ -~]+$/.test(name) ? name : undefined;
}
