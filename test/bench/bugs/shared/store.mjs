// A storage service for the messages of all rooms. Each answer has entries, and the cursor after them.
import { entriesAfter } from './entries.mjs';
import { serve } from './json-http.mjs';
import { append, messages } from './log.mjs';

const pageAfter = (room, after) => ({ entries: entriesAfter(room, after), cursor: messages.length });

serve({
  history: ({ room }) => pageAfter(room, 0),
  /** The answer begins after `cursor`, or without one at this message. */
  append({ room, text, cursor }) {
    append({ room, text });
    return pageAfter(room, cursor ?? messages.findIndex((message) => message.text === text));
  },
});
