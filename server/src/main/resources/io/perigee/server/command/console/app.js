// Shows the view that the address names, and keeps it and the status current.

import {api, href, hrefWith, logOut, route, takeToken} from './api.js';
import {client, clients, disconnect} from './clients.js';
import {brokers, group, groups, overview, topic, topics} from './cluster.js';
import {badge, failure, h, keepFocus, patch} from './dom.js';
import * as format from './format.js';
import {latency} from './latency.js';
import {login} from './login.js';
import {messages} from './messages.js';
import {delayed, values} from './records.js';
import {reset} from './reset.js';
import {resend} from './retries.js';
import {settings} from './settings.js';
import {create, send} from './writes.js';

const TICK_MS = 1000;
// An answer that is this late makes the figures before it old.
const LATE_MS = 2000;
const MAX_FAULTS = 5;

// The function that renders a view, its tab, and the ticks between updates. Views of one topic or group query the
// brokers, and are updated less often. Views with forms are not updated.
const VIEWS = new Map([
  ['', [overview, '', 1]], ['latency', [latency, 'latency', 1]], ['brokers', [brokers, 'brokers', 1]],
  ['topics', [topics, 'topics', 1]], ['topic', [topic, 'topics', 3]], ['messages', [messages, 'topics', Infinity]],
  ['groups', [groups, 'groups', 1]], ['group', [group, 'groups', 3]], ['reset', [reset, 'groups', Infinity]],
  ['resend', [resend, 'groups', Infinity]], ['values', [values, 'topics', 2]], ['delayed', [delayed, 'topics', 2]],
  ['create', [create, 'topics', Infinity]], ['send', [send, 'topics', Infinity]],
  ['settings', [settings, 'brokers', 10]], ['clients', [clients, 'clients', 3]], ['client', [client, 'clients', 3]],
  ['disconnect', [disconnect, 'clients', Infinity]],
]);

const main = document.querySelector('main');
let visit = 0;
let shownView = null;
// The last status and content. Each has the error of its last request, and the time from which it counts as old.
let health = {};
let content = {};

const isOld = ({error, oldMs}) => Boolean(error) || Date.now() > oldMs;
const hasLostBroker = () => health.status?.silent.some((name) => content.silent?.includes(name) === false);

/** Also runs by a timer, because a frozen process gives no answer that could mark its figures as old. */
function showStatus() {
  if (main.querySelector('.login')) {
    return;
  }
  const {status} = health;
  const faults = status?.faults ?? [];
  const isCurrent = status?.current && !isOld(health);
  const state = !isCurrent ? badge('bad', 'no data') :
    faults.length > 0 ? badge('warn', format.plural(faults.length, 'fault')) : badge('good', 'healthy');
  patch(document.getElementById('status'), h('div',
    h('span.wide', status && (status.mayWrite ? 'may make changes' : 'read-only')),
    h('span.as-of', status?.asOfMs && `as of ${format.clock(status.asOfMs)} UTC`), state,
    status && h('button', 'Log out')));
  const error = health.error ?? content.error;
  patch(document.getElementById('faults'), h('div', error && failure(error), faults.length > 0 && h('p.alert.mild',
    faults.slice(0, MAX_FAULTS).join('\n') + (faults.length > MAX_FAULTS ? '\nMore: see the brokers.' : ''))));
  main.classList.toggle('stale',
    Boolean(isOld(health) || isOld(content) || hasLostBroker() || content.isLive && !isCurrent));
}

function showLogin() {
  visit++;
  health = {};
  ['status', 'faults'].forEach((id) => document.getElementById(id).replaceChildren());
  main.classList.remove('stale');
  place(null, login(show), false);
  main.querySelector('input').focus();
}

/** Runs until the next visit. The status does not wait for a slow view. A view whose update fails stays, in grey. */
async function show() {
  const own = ++visit;
  await takeToken();
  const {view, parameters} = route();
  const [render, tab, period] = VIEWS.get(view) ?? VIEWS.get('');
  const isLive = period !== Infinity;
  document.querySelectorAll('nav a').forEach((a) => a.setAttribute('aria-current', a.hash === href(tab)));
  main.setAttribute('aria-busy', true);
  let dueMs = 0;
  let isPlaced = false;

  async function update(load, onAnswer) {
    const answer = await load().then((value) => ({value}), (error) => ({error}));
    if (own === visit) {
      (answer.error?.needsLogin ? showLogin : onAnswer)(answer);
      showStatus();
    }
  }

  const updateStatus = () => update(() => api('status'), ({value = health.status, error}) => {
    health = {status: value, error, oldMs: Date.now() + TICK_MS + LATE_MS};
  });

  async function updateView() {
    const {status, error: statusError} = health;
    const startMs = Date.now();
    if (startMs >= dueMs || isLive && hasLostBroker()) {
      const load = async () => statusError ? Promise.reject(statusError) : render(parameters, status);
      await update(load, ({value, error}) => {
        if (!error || !isPlaced) {
          place(view, h('div', value), isLive);
        }
        isPlaced = true;
        dueMs = error ? 0 : startMs + (period - 0.5) * TICK_MS;
        content = {error, isLive, silent: status?.silent, oldMs: Date.now() + period * TICK_MS + LATE_MS};
      });
    }
  }

  async function repeat(work, isFirstDone) {
    for (let tick = 0; own === visit; tick++) {
      await Promise.all([new Promise((resolve) => setTimeout(resolve, TICK_MS)),
        (tick === 0 ? !isFirstDone : !document.hidden) && work()]);
    }
  }

  await updateStatus();
  repeat(updateStatus, true);
  repeat(updateView, false);
}

function place(view, next, isLive) {
  if (view === shownView) {
    keepFocus(main, () => isLive ? patch(main, next) : main.replaceChildren(...next.childNodes));
  } else {
    const hasFocus = main.contains(document.activeElement);
    main.replaceChildren(...next.childNodes);
    scrollTo(0, 0);
    if (hasFocus) {
      main.querySelector('h1')?.focus();
    }
  }
  shownView = view;
  main.setAttribute('aria-busy', false);
}

main.addEventListener('submit', (event) => {
  event.preventDefault();
  const address = href(route().view, Object.fromEntries(new FormData(event.target)));
  if (address === location.hash) {
    show();
  } else {
    location.assign(address);
  }
});

main.addEventListener('input', ({target}) => {
  if (target.type === 'search') {
    history.replaceState(null, '', hrefWith({search: target.value, skip: '', time: '', after: ''}));
    show();
  }
});

document.getElementById('status').addEventListener('click', ({target}) => {
  if (target.nodeName === 'BUTTON') {
    logOut().then(show, show);
  }
});

addEventListener('keydown', (event) => {
  if (event.key === '/' && event.target.nodeName !== 'INPUT') {
    event.preventDefault();
    main.querySelector('input:not([type=hidden])')?.focus();
  }
});

addEventListener('hashchange', show);
setInterval(showStatus, TICK_MS / 2);
show();
