// Requests to the console's server, and the state of the page, which is in the fragment of its address.

const TIMEOUT_MS = 30_000;
const UNAUTHORIZED = 401;
// A proxy can serve several consoles under one origin.
const SESSION = 'session ' + new URL('.', location).pathname;

/** Logs in with the token of the operator's link, and removes it from the address, so that no copied link has it. */
export async function takeToken() {
  if (location.hash.startsWith('#token=')) {
    const token = location.hash.slice('#token='.length);
    history.replaceState(null, '', '#/');
    // After a failure, the next request leads to the login page.
    await logIn(token).catch(() => {});
  }
}

function queryText(parameters) {
  const given = Object.entries(parameters).filter(([, value]) => value !== undefined && value !== '');
  return given.length === 0 ? '' : '?' + new URLSearchParams(given);
}

/** Returns the JSON of a resource, or throws an object with code, message, hint and needsLogin. */
export async function api(resource, parameters = {}, method = 'GET', token = null) {
  const session = localStorage.getItem(SESSION);
  const headers = {...token && {Authorization: 'Bearer ' + token}, ...session && {'Perigee-Session': session}};
  let response;
  let json;
  try {
    response = await fetch('api/v1/' + resource + queryText(parameters), {
      method, headers, signal: AbortSignal.timeout(TIMEOUT_MS),
    });
    json = await response.json();
  } catch {
    throw {message: 'the console does not answer', hint: 'Check that its process runs.'};
  }
  if (!response.ok) {
    throw {...json, needsLogin: response.status === UNAUTHORIZED};
  }
  return json;
}

/** Exchanges the token for a session, so that the page need not keep it. A header can carry only ASCII. */
export async function logIn(token) {
  const {session} = await api('login', {}, 'POST', token.trim().replace(/[^!-~]/g, ' '));
  localStorage.setItem(SESSION, session);
}

export function logOut() {
  return api('logout', {}, 'POST').finally(() => localStorage.removeItem(SESSION));
}

export function route() {
  const [view, query] = location.hash.replace(/^#\/?/, '').split('?');
  return {view, parameters: Object.fromEntries(new URLSearchParams(query))};
}

export function href(view, parameters = {}) {
  return '#/' + view + queryText(parameters);
}

/** The address of the messages from an offset of a queue on. A large number could also be a time. */
export function offsetHref({topic, broker, queue, offset}, count) {
  return href('messages', {topic, broker, queue, offset: offset < 1e9 ? offset : 'offset:' + offset, count});
}

/** The address of the current view with some other parameters. */
export function hrefWith(changes) {
  const {view, parameters} = route();
  return href(view, {...parameters, ...changes});
}
