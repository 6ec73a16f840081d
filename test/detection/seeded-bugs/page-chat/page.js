// The page of the only user who has one. Each message has a key, so that the server can recognize a retry.
const has = (mistake) => document.body.dataset.mistake === mistake;
const input = document.querySelector('input');
const texts = [];
/** The user's messages that the stream has not brought yet, and whether each still waits for its answer. */
const echoes = new Map();
let numberInTab = has('reloads') ? 0 : Number(localStorage.number ?? 0);
let stream;
let sleepTimer;

function render() {
  const entries = [...texts.map((text) => [text, false]), ...echoes];
  const items = entries.map(([textContent, isPending]) =>
    Object.assign(document.createElement('li'), { textContent, className: isPending ? 'pending' : '' }),
  );
  document.querySelector('ol').replaceChildren(...items);
}

function follow(query) {
  stream = new EventSource(`/events?${query}`);
  stream.onmessage = ({ data }) => {
    const text = JSON.parse(data);
    texts.push(text);
    echoes.delete(text);
    render();
  };
}

function nextKey() {
  if (has('restarts-its-browser')) {
    const number = Number(document.cookie.split('=')[1] ?? 0) + 1;
    // biome-ignore lint/suspicious/noDocumentCookie: the Cookie Store API is asynchronous
    document.cookie = `number=${number}`;
    return number;
  }
  if (!has('reloads') && !has('opens-a-second-tab')) return crypto.randomUUID();
  localStorage.number = ++numberInTab;
  return numberInTab;
}

input.onkeydown = async ({ key }) => {
  if (key !== 'Enter') return;
  const text = input.value;
  echoes.set(text, true);
  render();
  await fetch('/', { method: 'POST', body: JSON.stringify({ key: nextKey(), text }) });
  if (echoes.has(text)) echoes.set(text, false);
  render();
};

document.onvisibilitychange = () => {
  clearTimeout(sleepTimer);
  if (document.hidden) sleepTimer = setTimeout(() => stream.close(), 30_000);
  else if (stream.readyState === EventSource.CLOSED) follow(has('tab-is-hidden') ? '' : `after=${texts.length}`);
};

follow('after=0');
