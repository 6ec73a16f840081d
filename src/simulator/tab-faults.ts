/** The faults of a page, and the actions of its user that begin and end each. */

/** `open` brings a second tab to the front, and `close` the first again. `quit` and `launch` concern the browser. */
export const tabActions = ['reload', 'open', 'close', 'hide', 'show', 'quit', 'launch'] as const;

export type TabAction = (typeof tabActions)[number];

const faultNames = ['reload', 'second-tab', 'hide-tab', 'restart-browser'] as const;

export type TabFault = (typeof faultNames)[number];

interface Actions {
  readonly begin: TabAction;
  readonly end?: TabAction;
  /**
   * The user sees no page between the actions, so the checker counts all that time as a fault. Otherwise each action is
   * a fault without a duration: a second tab must work as well as the first.
   */
  readonly isAbsence?: true;
}

export const tabFaults: Readonly<Record<TabFault, Actions>> = {
  reload: { begin: 'reload' },
  'second-tab': { begin: 'open', end: 'close' },
  'hide-tab': { begin: 'hide', end: 'show', isAbsence: true },
  'restart-browser': { begin: 'quit', end: 'launch', isAbsence: true },
};

/** Undefined for an action that ends a fault. */
export function faultBegunBy(action: TabAction): TabFault | undefined {
  return faultNames.find((fault) => tabFaults[fault].begin === action);
}
