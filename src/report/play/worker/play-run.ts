/** Executes an edited run with the ordinary engine, and turns its trace into a scene. */
import { defined } from '../../../base/assert.ts';
import type { Protocol } from '../../../contract/index.ts';
import { explainRun, withExplanations } from '../../../explain/index.ts';
import { RunLog } from '../../../explain/trace/run-log.ts';
import {
  type FinishedRun,
  findingToShow,
  nodesOf,
  protocolSystem,
  type RunOptions,
  runWithDetails,
  traceOf,
  withDescribingTrace,
} from '../../../run/index.ts';
import type { SavedRun } from '../../../search/failures/saved-run.ts';
import { scheduleFromJson } from '../../../search/failures/schedule-json.ts';
import { registry } from '../../../search/load/built-in-protocols.ts';
import { faultName } from '../../../simulator/random/index.ts';
import { formatCount } from '../../format.ts';
import { diagramOf } from '../../pictures/record.ts';
import type { Edit } from '../actions.ts';
import { drawingLimits, type Picture, type WorkerReply } from '../scene.ts';
import { applyEdits } from './apply-edits.ts';
import { FlightRecorder } from './flights.ts';
import { guaranteesOf } from './guarantees.ts';
import { electionsOf, outagesOf, sceneNodesOf } from './nodes.ts';

const diagramLimits = { rows: Number.POSITIVE_INFINITY, nodes: drawingLimits.nodes, payloadLength: 64_000_000 };

/** The event limit for an edited run. It is twice that of the unedited run, because the user's actions add events. */
const maxEvents = 2 * drawingLimits.events;

/**
 * Executes the edited run, and reports its results up to and including the `picture` reply. Returns a function for the
 * slower second step, which builds and reports the diagram and the explanations.
 * @throws Error with a message for the user.
 */
export function playRun(
  base: SavedRun,
  edits: readonly Edit[],
  report: (reply: WorkerReply) => void,
  loadOwnProtocol?: () => Protocol,
): () => void {
  const name = base.protocol ?? String(base.scenario.protocol);
  const protocol = loadOwnProtocol?.() ?? defined(registry.get(name), 'the protocol');
  const { saved, scenario, switches } = applyEdits(base, edits, protocol, registry.values());
  report({ kind: 'edited', saved, switches });
  const onProgress = () => report({ kind: 'running', handlerMs: scenario.limits.handlerMs });
  onProgress();
  const options: RunOptions = {
    scenario,
    system: protocolSystem(protocol, { reloadProtocol: loadOwnProtocol }),
    schedule: scheduleFromJson(saved.schedule),
    mutant: saved.mutant,
    onProgress,
  };
  const flights = new FlightRecorder(maxEvents);
  const judged = runWithDetails(options, { keepsTrace: true, onStart: ({ simulator }) => flights.watch(simulator) });
  const { digest, events } = judged.result;
  report({ kind: 'finished', digest });
  if (events > maxEvents)
    throw new Error(`The run is too large to draw: it has more than ${formatCount(maxEvents)} events`);
  report({ kind: 'picture', picture: pictureOf(judged, saved, protocol, flights) });
  return () => {
    onProgress();
    reportExplanations(options, judged, report);
  };
}

function reportExplanations(options: RunOptions, judged: FinishedRun, report: (reply: WorkerReply) => void): void {
  const { events } = judged.result;
  const details = withDescribingTrace(options, judged.details);
  report({ kind: 'explaining' });
  const trace = traceOf(details);
  const { result } = withExplanations({ ...judged, details });
  const explained = explainRun(trace, result, findingToShow(result));
  const nodes = nodesOf(details).map(({ id }) => id);
  const diagram = diagramOf(
    { trace, report: explained, lastEvent: events, nodes, log: new RunLog(options) },
    diagramLimits,
  );
  report({ kind: 'explained', diagram, findings: explained.findings });
}

function pictureOf(judged: FinishedRun, saved: SavedRun, protocol: Protocol, flights: FlightRecorder): Picture {
  const { details } = judged;
  const { findings, model } = judged.result;
  const trace = traceOf(details);
  const eventTimesUs = [0];
  for (const { event, atUs } of trace.entries) eventTimesUs[event] ??= atUs;
  return {
    protocol: saved.mutant === undefined ? protocol.name : `${protocol.name}+${saved.mutant}`,
    summary: protocol.summary ?? '',
    model,
    healUs: defined(saved.schedule.healAtUs, 'the time of the heal'),
    endUs: details.virtualUs,
    eventTimesUs,
    nodes: sceneNodesOf(judged),
    flights: flights.flightsOf(trace, protocol.heartbeats ?? []),
    outages: outagesOf(details),
    elections: electionsOf(details),
    guarantees: guaranteesOf(judged),
    findings,
    warnings: warningsOf(judged, saved, protocol),
  };
}

function warningsOf({ result, details }: FinishedRun, { schedule }: SavedRun, protocol: Protocol): readonly string[] {
  const { failures, faulty } = result.model;
  const injected = new Set(details.injectedFaults.map(({ fault }) => faultName(fault)));
  const missed = (schedule.faults ?? []).map(({ fault }) => faultName(fault)).filter((name) => !injected.has(name));
  const limit = faulty === 'all' ? '' : ` The model limits the nodes that are down at once (faulty: ${faulty}).`;
  const isOutsideModel = protocol.model?.failures === 'none' && failures !== 'none';
  return [
    isOutsideModel && `${protocol.name} assumes that no node crashes. This run drops that assumption.`,
    missed.length > 0 && `These faults did not happen: ${missed.join(', ')}.${limit}`,
    ...result.questions.filter(({ kind }) => kind !== 'expectation').map(({ reason }) => `Inconclusive: ${reason}.`),
  ].filter((warning) => warning !== false);
}
