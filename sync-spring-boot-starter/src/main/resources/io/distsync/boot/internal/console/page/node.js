// The state of the node that serves the page. The node answers from memory, so it also answers while the store is down.

import { get, isExposed, loadSession, session } from './api.js';
import { Reading } from './live.js';

export const status = new Reading(async () => {
  // After a failure, the node may have restarted with other settings, or another user may have signed in.
  if (!session.endpoints || status.failure || !isExposed('syncadmin')) await loadSession();
  return isExposed('syncadmin') ? get(['syncadmin']) : { kinds: [] };
});
