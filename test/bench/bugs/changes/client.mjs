// The client of the shipped team chat. VARIANT plants one mistake from a public report in its SDK.
import { setTimeout as sleep } from 'node:timers/promises';
import { Chat } from '../../../../scenarios/examples/node/team-chat/sdk.mjs';
import { Store } from '../../../../scenarios/examples/node/team-chat/store.mjs';
import { override } from './plant.mjs';

const downloadLimit = 32 * 1024;
const downloadDelayMs = 500;

const isChange = ({ isEdited, isDeleted }) => isEdited || isDeleted;

const mistakes = {
  'create-finishes-last'() {
    override(Store, 'addFromStream', async function (addFromStream, message) {
      if (isChange(message) || this.messages.has(message.id)) return addFromStream(message);
      this.cursor = message.version;
      // Only the handler of a new message looks up the sender, and the next handlers do not wait for it.
      await sleep(1);
      this.messages.set(message.id, message);
      this.changed();
    });
  },

  'change-during-page'() {
    override(Store, 'addFromStream', function (addFromStream, message) {
      if (message.position >= this.oldest) addFromStream(message);
      else this.cursor = message.version;
    });
  },

  'own-messages-unread'() {
    override(Store, 'restore', function (restore, snapshot) {
      restore(snapshot);
      this.restoredOwn = snapshot.messages.filter(({ sender }) => sender === this.user);
    });
    override(Store, 'unread', function (unread) {
      return unread() + (this.restoredOwn ?? []).filter(({ id }) => !this.messages.get(id).isDeleted).length;
    });
  },

  'download-restores'() {
    override(Chat, 'sync', function (sync, room, store) {
      store.download = (id) => this.call('page', { room, download: id });
      store.downloads = new Set();
      return sync(room, store);
    });
    override(Store, 'addFromStream', async function (addFromStream, message) {
      const isLarge = message.text?.length > downloadLimit;
      if (!isLarge || isChange(message) || this.messages.has(message.id)) return addFromStream(message);
      this.cursor = message.version;
      this.downloads.add(message.version);
      await sleep(downloadDelayMs);
      const original = await this.download(message.id).catch(() => message);
      this.downloads.delete(message.version);
      this.messages.set(message.id, original);
      this.changed();
    });
    // After a restart, the stream repeats the messages that were not downloaded.
    override(Store, 'snapshot', function (snapshot) {
      const [version] = this.downloads;
      return version === undefined ? snapshot() : { ...snapshot(), cursor: version - 1 };
    });
  },

  'deletion-not-saved'() {
    const lastSaved = new Map();
    override(Store, 'merge', function (merge, message) {
      if (message.sender === this.user && !message.isDeleted) lastSaved.set(message.id, message);
      merge(message);
    });
    override(Store, 'snapshot', (snapshot) => {
      const { messages, ...rest } = snapshot();
      return { ...rest, messages: messages.map((each) => (each.isDeleted && lastSaved.get(each.id)) || each) };
    });
  },

  'reconnect-rewinds'() {
    override(Store, 'save', function (save) {
      this.checkpoint = this.loaded();
      this.checkpointCursor = this.cursor;
      save();
    });
    override(Chat, 'follow', (follow, room, store) => {
      if (store.checkpointCursor !== undefined) {
        for (const message of store.checkpoint) store.messages.set(message.id, message);
        store.cursor = store.checkpointCursor;
        store.emit('change');
      }
      return follow(room, store);
    });
  },
};

mistakes[process.env.VARIANT]?.();
await import('../../../../scenarios/examples/node/team-chat/client.mjs');
