/**
 * Presents the run to a debugger as a single thread whose scripts are the user's files. Only one real thread runs at a
 * time, so a pause in any thread stops the whole run. Profiling, live edits and async stack traces are not supported.
 */
import type { ProgramThread } from '../../simulator/sandbox/debug-hooks.ts';
import { contextId, type SourceFile, Sources } from './sources.ts';
import { type Breakpoint, InspectedThread, type ParsedScript, type ScriptLocation } from './thread.ts';
import { errorReply, type Fields, type Reply, type WorkerSession } from './workers.ts';

export interface TargetOptions {
  /** The files to show before any has been loaded, so that the user can set breakpoints in them. */
  readonly files: readonly string[];
  notify(method: string, params: Fields): void;
  /** Called when the debugger has set its breakpoints. */
  onReady(): void;
  onPausedThreads(count: number): void;
}

/**
 * Methods that configure the debugger. The latest request for each is sent to every thread, including later threads.
 */
const settings = /^Debugger\.set(?:PauseOnExceptions|BreakpointsActive|SkipAllPauses|BlackboxPatterns)$/;
const steps = /^Debugger\.(?:resume|step(?:Into|Over|Out))$/;
/**
 * Methods that are sent only to a paused thread. Code evaluated in another thread could make a system call when it is
 * not that thread's turn.
 */
const queries =
  /\.(?:evaluate\w*|callFunctionOn|getProperties|globalLexicalScopeNames|compileScript|set(?:Variable|Return)Value)$/;
/** Methods that get an empty success reply. Debuggers send them when they attach, and some give up after an error. */
const ignored = /\.(?:enable|disable|set(?!ScriptSource)\w+|release\w+|discard\w+|removeBreakpoint)$/;

const done: Reply = { result: {} };
const notPaused = errorReply('tutti can do this only while the run is paused');

export class DebugTarget {
  readonly sources: Sources;
  readonly #options: TargetOptions;
  readonly #threads = new Set<InspectedThread>();
  readonly #breakpoints = new Map<string, Breakpoint>();
  /** For each breakpoint, the ids of the scripts for which its location has been reported to the debugger. */
  readonly #resolved = new Map<Breakpoint, Set<string>>();
  readonly #settings = new Map<string, Fields>([['Debugger.setBlackboxPatterns', { patterns: [] }]]);
  /**
   * The paused threads. The debugger sees only the first. There are several only if a pause request has also reached a
   * waiting thread.
   */
  readonly #pauses: { readonly thread: InspectedThread; readonly params: Fields }[] = [];
  #breakpointCount = 0;
  #lastStep = 'Debugger.stepInto';
  #lastNode: string | undefined;
  #state: 'starting' | 'running' | 'pausing' | 'detached' = 'starting';

  constructor(options: TargetOptions) {
    this.#options = options;
    this.sources = new Sources((params) => options.notify('Debugger.scriptParsed', params));
  }

  /** Starts debugging a thread. The thread must not run the user's code until the returned promise has resolved. */
  async attach(session: WorkerSession, program: ProgramThread | undefined): Promise<void> {
    if (this.#state === 'detached') return;
    const thread = new InspectedThread(session, this.sources, program);
    this.#threads.add(thread);
    session.onEvent = (method, params) => this.#onEvent(thread, method, params);
    session.onEnd = () => this.#threads.delete(thread);
    void session.request('Runtime.enable');
    void session.request('Debugger.enable');
    for (const [method, params] of this.#settings) this.#apply(thread, method, params);
    // Pause before each new script executes, so that its breakpoints can be set first.
    await session.request('Debugger.setInstrumentationBreakpoint', { instrumentation: 'beforeScriptExecution' });
    if (this.#state === 'starting') {
      // If the user has set no breakpoint yet, pause at the start. Otherwise the run would end before they could set
      // one.
      const hasBreakpoint = [...this.#breakpoints.values()].some(({ isIn }) => this.sources.all.some(isIn));
      this.#state = hasBreakpoint ? 'running' : 'pausing';
    }
    // A program pauses before its first script. A built-in protocol loads no script, so request a pause explicitly.
    if (this.#state === 'pausing' && program === undefined) void session.request('Debugger.pause');
    // This request only waits until the breakpoints are set in the scripts that the thread had already loaded.
    await session.request('Runtime.getIsolateId');
  }

  /** Stops debugging, and lets the run continue without pauses. */
  detach(): void {
    this.#state = 'detached';
    for (const { session } of this.#threads) void session.request('Debugger.disable');
    this.#threads.clear();
    if (this.#pauses.splice(0).length > 0) this.#options.onPausedThreads(0);
  }

  /** Answers a request of the debugger. @throws if its parameters are wrong. */
  async handle(method: string, params: Fields): Promise<Reply> {
    switch (method) {
      case 'Runtime.enable': {
        const context = { id: contextId, uniqueId: 'tutti', origin: '', name: 'tutti', auxData: { isDefault: true } };
        this.#options.notify('Runtime.executionContextCreated', { context });
        return done;
      }
      case 'Runtime.runIfWaitingForDebugger':
        this.#options.onReady();
        return done;
      case 'Debugger.enable':
        for (const path of this.#options.files) this.sources.open(path);
        return { result: { debuggerId: 'tutti' } };
      case 'Debugger.disable':
        if (this.#state !== 'starting') this.detach();
        return done;
      case 'Debugger.getScriptSource':
        return { result: { scriptSource: this.sources.withId(params.scriptId).text } };
      case 'Debugger.getPossibleBreakpoints':
        return { result: { locations: [] } };
      case 'Debugger.setBreakpointByUrl':
        return { result: await this.#addBreakpoint(urlMatcher(params), params, params.condition) };
      case 'Debugger.setBreakpoint': {
        const { location, condition } = params;
        const added = await this.#addBreakpoint((file) => file.scriptId === location.scriptId, location, condition);
        return { result: { breakpointId: added.breakpointId, actualLocation: added.locations[0] ?? location } };
      }
      case 'Debugger.removeBreakpoint':
        this.#breakpoints.delete(params.breakpointId);
        for (const thread of this.#threads) thread.removeBreakpoint(params.breakpointId);
        return done;
      case 'Debugger.pause':
        if (this.#pauses.length > 0 || this.#state === 'detached') return done;
        this.#state = 'pausing';
        for (const { session } of this.#threads) void session.request(method);
        return done;
      default:
        return this.#forward(method, params);
    }
  }

  async #forward(method: string, params: Fields): Promise<Reply> {
    const thread = this.#pauses[0]?.thread;
    if (settings.test(method)) {
      this.#settings.set(method, params);
      for (const each of this.#threads) this.#apply(each, method, params);
      return done;
    }
    if (steps.test(method)) {
      this.#lastStep = method === 'Debugger.stepOver' ? method : 'Debugger.stepInto';
      return thread?.session.request(method) ?? notPaused;
    }
    if (method === 'Debugger.continueToLocation')
      return thread?.session.request(method, { location: thread.toCode(params.location) }) ?? notPaused;
    if (!queries.test(method)) return ignored.test(method) ? done : errorReply(`tutti does not support ${method}`);
    const { uniqueContextId: _, ...query } = params;
    return thread?.translate(await thread.session.request(method, query)) ?? notPaused;
  }

  #apply({ session, hiddenUrls }: InspectedThread, method: string, params: Fields): void {
    const patterns = method === 'Debugger.setBlackboxPatterns' && [...hiddenUrls, ...params.patterns];
    void session.request(method, patterns ? { patterns } : params);
  }

  async #addBreakpoint(isIn: Breakpoint['isIn'], { lineNumber, columnNumber = 0 }: Fields, condition?: string) {
    const breakpointId = String(++this.#breakpointCount);
    const breakpoint = { breakpointId, position: { lineNumber, columnNumber }, condition, isIn };
    this.#breakpoints.set(breakpointId, breakpoint);
    const locations = await Promise.all(
      [...this.#threads].flatMap((thread) => thread.scripts.map((script) => this.#resolve(breakpoint, thread, script))),
    );
    return { breakpointId, locations: locations.filter((location) => location !== undefined) };
  }

  /** Sets the breakpoint if it is in this script. Returns its location unless the debugger knows it already. */
  async #resolve(
    breakpoint: Breakpoint,
    thread: InspectedThread,
    script: ParsedScript,
  ): Promise<ScriptLocation | undefined> {
    const location = breakpoint.isIn(script.file) ? await thread.setBreakpoint(breakpoint, script) : undefined;
    const known = this.#resolved.getOrInsertComputed(breakpoint, () => new Set());
    if (location === undefined || known.has(location.scriptId)) return undefined;
    known.add(location.scriptId);
    return location;
  }

  #onEvent(thread: InspectedThread, method: string, params: Fields): void {
    if (this.#state === 'detached') return;
    if (method === 'Debugger.scriptParsed') this.#onScript(thread, params);
    else if (method === 'Debugger.paused') this.#onPause(thread, params);
    else if (method === 'Debugger.resumed') this.#onResume(thread);
    else if (method === 'Runtime.consoleAPICalled')
      this.#options.notify(method, { ...thread.translate(params), executionContextId: contextId });
  }

  #onScript(thread: InspectedThread, { scriptId, url }: Fields): void {
    const script = thread.addScript(scriptId, url);
    if (script === undefined) return;
    for (const [breakpointId, breakpoint] of this.#breakpoints) {
      void this.#resolve(breakpoint, thread, script).then((location) => {
        if (location !== undefined) this.#options.notify('Debugger.breakpointResolved', { breakpointId, location });
      });
    }
  }

  #onPause(thread: InspectedThread, original: Fields): void {
    const params = thread.translate(original);
    const methods = this.#requestsToSkip(thread, original.callFrames[0].location, params);
    for (const method of methods) void thread.session.request(method);
    if (methods.length === 0 && this.#pauses.push({ thread, params }) === 1) this.#showPause();
    this.#options.onPausedThreads(this.#pauses.length);
  }

  /**
   * Some V8 pauses, such as those in Node's internals, must be hidden from the debugger. For such a pause, returns the
   * inspector requests that continue past it. Returns an empty list if the debugger should see the pause.
   */
  #requestsToSkip(
    thread: InspectedThread,
    location: ScriptLocation,
    { reason, hitBreakpoints = [], callFrames }: Fields,
  ): string[] {
    const resume = 'Debugger.resume';
    if (reason === 'instrumentation') return this.#state === 'pausing' ? ['Debugger.pause', resume] : [resume];
    const isStep = /^(?:step|other|ambiguous)$/.test(reason) && hitBreakpoints.length === 0;
    if (!isStep) return callFrames.length === 0 ? [resume] : [];
    const script = thread.scriptWithId(location.scriptId);
    // V8 stops in Node's `primordials` and in `eval`, although they are hidden.
    if (script === undefined) return [callFrames.length === 0 ? 'Debugger.stepInto' : 'Debugger.stepOut'];
    return script.positions.hasSource(location.lineNumber) ? [] : [this.#lastStep];
  }

  #onResume(thread: InspectedThread): void {
    if (this.#pauses[0]?.thread !== thread) return;
    this.#pauses.shift();
    this.#options.onPausedThreads(this.#pauses.length);
    this.#options.notify('Debugger.resumed', {});
    this.#showPause();
  }

  #showPause(): void {
    const [pause] = this.#pauses;
    if (pause === undefined) return;
    if (this.#state === 'pausing') this.#cancelRequestsToPause();
    const node = pause.thread.program?.node;
    if (node !== this.#lastNode) {
      const args = [{ type: 'string', value: `tutti: paused in ${node}` }];
      const message = { type: 'info', args, executionContextId: contextId, timestamp: Date.now() };
      this.#options.notify('Runtime.consoleAPICalled', message);
    }
    this.#lastNode = node;
    this.#options.notify('Debugger.paused', pause.params);
  }

  /**
   * The inspector protocol cannot cancel a pause request, but V8 drops the request when breakpoints are deactivated.
   */
  #cancelRequestsToPause(): void {
    const method = 'Debugger.setBreakpointsActive';
    this.#state = 'running';
    for (const { session } of this.#threads) {
      void session.request(method, { active: false });
      void session.request(method, this.#settings.get(method) ?? { active: true });
    }
  }
}

/** Debuggers name a file by its URL or by its path. @throws SyntaxError */
function urlMatcher({ url, urlRegex }: Fields): (file: SourceFile) => boolean {
  const pattern = urlRegex === undefined ? undefined : new RegExp(urlRegex);
  return (file) => [file.url, file.path].some((name) => name === url || pattern?.test(name));
}
