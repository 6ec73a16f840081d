// The server of the shipped team chat. VARIANT plants one mistake from a public report.
import { Room, Service } from '../../../../scenarios/examples/node/team-chat/service.mjs';
import { override } from './plant.mjs';

/** The reported servers work in steps: a transaction, a snapshot, or a round of pushes. */
const stepMs = 50;
const membersTtlMs = 300_000;

const isChange = ({ isEdited, isDeleted }) => isEdited || isDeleted;
const isInStep = (timeMs) => performance.now() - timeMs < stepMs;

const mistakes = {
  'deleted-in-one-step'() {
    const sentMs = new Map();
    override(Service, 'commit', (commit, record) => {
      const { message } = record;
      if (message && !isChange(message)) sentMs.set(message.id, performance.now());
      if (message?.isDeleted && isInStep(sentMs.get(message.id))) message.looksOld = true;
      return commit(record);
    });
    override(Room, 'push', (push, message) => message.looksOld || push(message));
    override(Room, 'missedAfter', (missedAfter, cursor) => missedAfter(cursor).filter(({ looksOld }) => !looksOld));
  },

  'deleted-after-new-key'() {
    const isUnderNewKey = ({ isEdited, isDeleted }) => isEdited && isDeleted;
    override(Room, 'missedAfter', (missedAfter, cursor) => missedAfter(cursor).filter((each) => !isUnderNewKey(each)));
  },

  'write-during-rebuild'() {
    const rebuildMs = new Map();
    override(Service, 'commit', (commit, record) => {
      const { room, message } = record;
      if (message && isChange(message) && isInStep(rebuildMs.get(room))) return record;
      if (message?.isDeleted) rebuildMs.set(room, performance.now());
      return commit(record);
    });
  },

  'stale-row'() {
    const editedMs = new Map();
    const resultChangedMs = new Map();
    override(Service, 'commit', (commit, record) => {
      const { room, message } = record;
      if (message === undefined) return commit(record);
      const isUpdate = message.isEdited && !message.isDeleted;
      if (isUpdate && isInStep(editedMs.get(message.id)) && isInStep(resultChangedMs.get(room))) return record;
      if (isUpdate) editedMs.set(message.id, performance.now());
      else resultChangedMs.set(room, performance.now());
      return commit(record);
    });
  },

  'stream-stays-open'() {
    override(Room, 'closeStreams', () => {});
  },

  'cached-members'() {
    override(Room, 'isMember', function (_isMember, name) {
      const isFresh = performance.now() < this.cache?.untilMs;
      if (!isFresh) this.cache = { members: new Set(this.members), untilMs: performance.now() + membersTtlMs };
      return this.cache.members.has(name);
    });
    override(Room, 'push', function (push, message) {
      this.closeStreams();
      push(message);
    });
  },

  // The server's part of a mistake in the client: it serves the first version of a message, like a mail server.
  'download-restores'() {
    override(Service, 'page', function (page, user, request) {
      if (request.download === undefined) return page(user, request);
      return this.roomFor(user, request.room).versions.find(({ id }) => id === request.download);
    });
  },
};

mistakes[process.env.VARIANT]?.();
await import('../../../../scenarios/examples/node/team-chat/server.mjs');
