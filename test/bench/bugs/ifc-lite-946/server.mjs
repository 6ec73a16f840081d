// A chat with a manager of rooms. Concurrent requests share one load from the storage service.
import { loadHistory, Room, serveRooms } from '../shared/cached-room.mjs';

const rooms = new Map();

serveRooms((name) => {
  if (rooms.has(name)) return rooms.get(name);
  const loading = loadHistory(name).then((history) => new Room(name, history));
  rooms.set(name, loading);
  if (process.env.VERSION === 'fixed') loading.catch(() => rooms.delete(name));
  return loading;
});
