// The login page, for a visitor who has not come by a link with the token.

import {logIn} from './api.js';
import {card, failure, field, h, note} from './dom.js';

export function login(onSuccess) {
  const token = h('input', {type: 'password', name: 'token', autocomplete: 'current-password', required: ''});
  const problem = h('div');
  const form = h('form', {method: 'post'}, field('Token', token), h('button', 'Log in'));
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    // The fields of other forms become a part of the address.
    event.stopPropagation();
    logIn(token.value).then(onSuccess, (error) => {
      problem.replaceChildren(failure(error));
      token.select();
    });
  });
  return h('div', h('div.login',
    card('Log in', null, note('At its start, the console has printed a link with the token, or its file.'), form),
    problem));
}
