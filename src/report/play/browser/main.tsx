/**
 * The page's entry point. The URL fragment holds the chosen protocol and the user's actions, so a reload loses nothing.
 */
import '../jitless.ts';
import { render } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import { itemAt } from '../../../base/lists.ts';
import { unpackData } from '../../pictures/browser/unpack.ts';
import { type Action, fragmentOf, maxActions, readFragment } from '../actions.ts';
import { decodeInfinity, type MenuEntry, type PageData } from '../scene.ts';
import { Player } from './player.tsx';

interface PageState {
  readonly setup: MenuEntry;
  readonly actions: readonly Action[];
  readonly problem?: string;
}

function stateOfLink({ setups }: PageData): PageState {
  const start = { setup: itemAt(setups, 0), actions: [] };
  if (location.hash === '') return start;
  const link = readFragment(location.hash);
  if (link === undefined)
    return {
      ...start,
      problem: 'The link is damaged, so the page starts without its actions. Copy the whole link again.',
    };
  const setup = setups.find(({ name }) => name === link.setup);
  if (setup !== undefined) return { setup, actions: link.actions };
  return { ...start, problem: `The link was made for another page: this page has no protocol "${link.setup}".` };
}

function Page({ data }: { readonly data: PageData }) {
  const [state, setState] = useState(() => stateOfLink(data));
  const { setup, actions, problem } = state;
  useLayoutEffect(() => addEventListener('hashchange', () => setState(stateOfLink(data))), []);
  const show = (next: PageState) => {
    if (next.actions.length > maxActions)
      return setState({
        ...state,
        problem: `The limit is ${maxActions} actions. To continue, save the run and open the file with tutti play.`,
      });
    // Choosing another protocol adds a history entry, so that Back restores the previous protocol with its actions.
    const method = next.setup === setup ? 'replaceState' : 'pushState';
    history[method](null, '', fragmentOf({ setup: next.setup.name, actions: [...next.actions] }));
    setState(next);
  };
  return (
    <>
      <header>
        <h1>tutti play</h1>
        <select
          aria-label="Protocol"
          value={setup.name}
          onChange={({ currentTarget }) =>
            show({ setup: itemAt(data.setups, currentTarget.selectedIndex), actions: [] })
          }
        >
          {data.setups.map(({ name }) => (
            <option key={name}>{name}</option>
          ))}
        </select>
        <p>{setup.summary}</p>
      </header>
      {problem && (
        <p role="alert" class="banner bad">
          {problem}
        </p>
      )}
      <Player
        key={setup.name}
        data={data}
        setup={setup}
        actions={actions}
        onActions={(changed) => show({ setup, actions: changed })}
      />
      <small>
        Keys: K plays and pauses, J and L step, Z undoes, Esc clears the selection, Tab reaches each node and packet.
        The address of this page carries your actions. This file contains the protocol's code.
      </small>
    </>
  );
}

void unpackData<PageData>(document.body.dataset.page ?? '', decodeInfinity).then((data) => {
  render(<Page data={data} />, document.body.appendChild(document.createElement('main')));
});
