// Keeps a list of the newest messages current.

import {badge, failure, h, keepFocus, note, staleIf} from './dom.js';

const PAUSE_MS = 2000;

/**
 * Returns an element that loads and renders its content again and again, for as long as it is on the page. It pauses
 * while a message is open, so that the message stays where it is read.
 */
export async function follow(load, render) {
  const problem = h('div.problem');
  const content = h('div');
  const element = h('div.live', note(badge('good', 'live'), badge('warn', 'paused'),
    ` The newest messages, every ${PAUSE_MS / 1000} s. An open message pauses the list.`), problem, content);
  const isPaused = () => content.querySelector('details[open]') !== null;

  async function update() {
    try {
      const answer = await load();
      problem.replaceChildren();
      if (!isPaused()) {
        keepFocus(content, () => staleIf(false, content).replaceChildren(...h('div', render(answer)).childNodes));
      }
    } catch (error) {
      problem.replaceChildren(failure(error));
      staleIf(true, content);
    }
  }

  async function repeat() {
    if (element.isConnected) {
      if (!document.hidden && !isPaused()) {
        await update();
      }
      setTimeout(repeat, PAUSE_MS);
    }
  }

  await update();
  setTimeout(repeat, PAUSE_MS);
  return element;
}
