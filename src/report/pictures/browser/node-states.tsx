/**
 * Shows the `state()` of each node after an event, and highlights what that event changed. It can be used without a
 * diagram.
 */
import type { DiagramData, NodeState } from '../diagram-data.ts';

export function NodeStates({
  nodes,
  states,
  event,
}: Pick<DiagramData, 'nodes' | 'states'> & { readonly event: number }) {
  if (states.every((history) => history.length === 0)) return null;
  return (
    <section class="pane states" aria-label="State">
      <h3>State after event {event}</h3>
      <div class="nodes">
        {states.map(
          (history, node) =>
            history.length > 0 && (
              <div key={nodes[node]}>
                <b>{nodes[node]}</b> <Fields state={history.findLast((state) => state.event <= event)} event={event} />
              </div>
            ),
        )}
      </div>
    </section>
  );
}

function Fields({ state, event }: { readonly state: NodeState | undefined; readonly event: number }) {
  if (state === undefined) return <span class="faint">not started</span>;
  if (state.kind === 'down') return <span class="warn">down</span>;
  if (state.kind === 'omitted') return <span class="faint">left out, to limit the size of the report</span>;
  const isNew = state.event === event;
  return (
    <>
      {state.fields.map(({ path, text, isChanged }) => (
        <p key={path}>
          <span class="faint">{path}</span> {isNew && isChanged ? <mark>{text}</mark> : text}
        </p>
      ))}
      {isNew && <p class="change">{state.change}</p>}
    </>
  );
}
