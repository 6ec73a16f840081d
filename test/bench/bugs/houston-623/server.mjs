// A chat whose rooms are loaded from a storage service at their first use.
import { loadHistory, Room, serveRooms } from '../shared/cached-room.mjs';

const rooms = new Map();

async function hydrate(name) {
  try {
    return new Room(name, await loadHistory(name));
  } catch (error) {
    if (process.env.VERSION !== 'fixed') return new Room(name, { entries: [] });
    rooms.delete(name);
    throw error;
  }
}

serveRooms((name) => {
  if (!rooms.has(name)) rooms.set(name, hydrate(name));
  return rooms.get(name);
});
