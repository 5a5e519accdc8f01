// Shows the view that the address names, and keeps it and the status current.

import {api, href, hrefWith, logOut, route, takeToken} from './api.js';
import {client, clients, disconnect} from './clients.js';
import {brokers, group, groups, overview, reset, topic, topics} from './cluster.js';
import {badge, failure, h, patch} from './dom.js';
import * as format from './format.js';
import {latency} from './latency.js';
import {login} from './login.js';
import {messages} from './messages.js';
import {delayed, values} from './records.js';
import {resend} from './retries.js';
import {settings} from './settings.js';
import {create, send} from './writes.js';

const TICK_MS = 1000;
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

function showStatus(status, errors) {
  const state = !status?.current ? badge('bad', 'no data') :
    status.faults.length > 0 ? badge('warn', format.plural(status.faults.length, 'fault')) : badge('good', 'healthy');
  patch(document.getElementById('status'), h('div',
    h('span.wide', status?.mayWrite ? 'may make changes' : 'read-only'),
    status?.asOfMs && h('span', `as of ${format.clock(status.asOfMs)} UTC`), state,
    status && h('button', 'Log out')));
  const faults = status?.faults ?? [];
  patch(document.getElementById('faults'), h('div', errors.map(failure), faults.length > 0 && h('p.alert.mild',
    faults.slice(0, MAX_FAULTS).join('\n') + (faults.length > MAX_FAULTS ? '\nMore: see the brokers.' : ''))));
  main.classList.toggle('stale', !status?.current || errors.length > 0);
}

function showLogin() {
  ['status', 'faults'].forEach((id) => document.getElementById(id).replaceChildren());
  main.classList.remove('stale');
  place(null, login(show), false);
  main.querySelector('input').focus();
}

/** Runs until the next visit. A view whose update fails stays, in grey. */
async function show() {
  const own = ++visit;
  await takeToken();
  const {view, parameters} = route();
  const [render, tab, period] = VIEWS.get(view) ?? VIEWS.get('');
  document.querySelectorAll('nav a').forEach((a) => a.setAttribute('aria-current', a.hash === href(tab)));
  main.setAttribute('aria-busy', true);
  for (let dueTick = 0, tick = 0; own === visit; tick++) {
    const pause = new Promise((resolve) => setTimeout(resolve, TICK_MS));
    if (!document.hidden || tick === 0) {
      let status = null;
      let content = null;
      let errors = [];
      try {
        status = await api('status');
        content = tick >= dueTick ? h('div', await render(parameters, status)) : null;
      } catch (error) {
        errors = [error];
      }
      if (own !== visit) {
        return;
      }
      if (errors[0]?.needsLogin) {
        showLogin();
        return;
      }
      if (content) {
        dueTick = tick + period;
      }
      if (content || tick === 0) {
        place(view, content ?? h('div'), period !== Infinity);
      }
      showStatus(status, errors);
    }
    await pause;
  }
}

function place(view, content, isLive) {
  if (view === shownView && isLive) {
    patch(main, content);
  } else {
    main.replaceChildren(...content.childNodes);
  }
  if (view !== shownView) {
    scrollTo(0, 0);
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
    history.replaceState(null, '', hrefWith({search: target.value, skip: ''}));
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
show();
