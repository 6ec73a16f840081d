// The outbox and the cache of one user's room, in IndexedDB. All tabs share them.

function resultOf(request) {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
}

export async function openStorage(name) {
  const opening = indexedDB.open(name);
  opening.onupgradeneeded = () => {
    opening.result.createObjectStore('outbox', { keyPath: 'number', autoIncrement: true });
    opening.result.createObjectStore('cache');
  };
  const database = await resultOf(opening);
  const store = (storeName, mode) => database.transaction(storeName, mode).objectStore(storeName);
  return {
    readOutbox: () => resultOf(store('outbox').getAll()),
    addToOutbox: (change) => resultOf(store('outbox', 'readwrite').add(change)),
    removeFromOutbox: ({ number }) => resultOf(store('outbox', 'readwrite').delete(number)),
    readCache: () => resultOf(store('cache').get('page')),
    writeCache: (page) => resultOf(store('cache', 'readwrite').put(page, 'page')),
  };
}
