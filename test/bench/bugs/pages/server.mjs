// The server of the shipped web chat. VARIANT plants one mistake from a public report in the script of its page.
import { files } from '../../../../scenarios/examples/linux/web-chat/server.mjs';
import { override } from '../changes/plant.mjs';

/** These functions run in the page. */
const mistakes = {
  'resent-after-reload': (Chat) => {
    override(Chat, 'start', async function (start) {
      const stored = await this.storage.readOutbox();
      this.storedKeys = new Set(stored.map(({ key }) => key));
      return start();
    });
    override(Chat, 'post', function (post, path, body) {
      if (!this.storedKeys.has(body.key) || !body.isNew) return post(path, body);
      this.newKeys ??= new Map([...this.storedKeys].map((key) => [key, crypto.randomUUID()]));
      const key = this.newKeys.get(body.key);
      return post(path, { ...body, key, id: key });
    });
  },

  'own-messages-ignored': (Chat) => {
    override(Chat, 'follow', function (follow, cursor) {
      this.isLive = false;
      follow(cursor);
    });
    override(Chat, 'receive', function (receive, messages) {
      const isOwn = ({ author, key, id }) => author === this.name && key === id;
      const isIgnored = (message) => this.isLive && isOwn(message) && !this.typed?.has(message.text);
      receive(messages.filter((message) => !isIgnored(message)));
      this.cursor = messages.at(-1)?.version ?? this.cursor;
      this.isLive = true;
    });
    override(Chat, 'submit', function (submit, change) {
      this.typed ??= new Set();
      this.typed.add(change.text);
      return submit(change);
    });
  },

  'cache-keeps-deleted': (Chat) => {
    override(Chat, 'start', async function (start) {
      this.cachedIds = new Set((await this.storage.readCache())?.messages.map(({ id }) => id));
      return start();
    });
    override(Chat, 'receive', function (receive, messages) {
      const { cachedIds } = this;
      this.cachedIds = new Set();
      receive(messages.filter(({ id }) => !cachedIds.has(id)));
      this.cursor = messages.at(-1)?.version ?? this.cursor;
    });
  },

  'hidden-tab-sleeps': (Chat) => {
    override(Chat, 'start', async function (start) {
      await start();
      document.addEventListener('visibilitychange', () => {
        this.stream.close();
        clearTimeout(this.reconnectTimer);
        if (!document.hidden) this.follow(undefined);
      });
    });
  },

  'no-catch-up': () => {
    document.body.dataset.bug = 'reconnect';
  },

  'retry-with-new-key': (Chat) => {
    const tried = new Set();
    override(Chat, 'post', (post, path, body) => {
      const key = tried.has(body) && body.isNew ? crypto.randomUUID() : undefined;
      tried.add(body);
      return post(path, key === undefined ? body : { ...body, key, id: key });
    });
  },

  'older-below-newer': (Chat) => {
    override(Chat, 'loadOlder', async function (loadOlder) {
      this.firstOldest ??= this.oldest;
      await loadOlder();
    });
    override(Chat, 'visible', function (visible) {
      const isOlder = ({ position }) => position < this.firstOldest;
      return visible().sort((a, b) => isOlder(a) - isOlder(b));
    });
  },

  'gap-while-loading': (Chat) => {
    override(Chat, 'start', function (start) {
      this.storage.readCache = () => undefined;
      return start();
    });
    override(Chat, 'follow', function (follow, cursor) {
      follow(this.stream === undefined ? undefined : cursor);
    });
  },
};

const mistake = mistakes[process.env.VARIANT];
if (mistake !== undefined) files.set('/chat.js', `${files.get('/chat.js')}\n${override}\n(${mistake})(Chat);\n`);
