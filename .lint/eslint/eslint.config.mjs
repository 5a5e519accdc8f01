import js from '@eslint/js';
import globals from 'globals';

export default [
  js.configs.recommended,
  {
    languageOptions: { ecmaVersion: 2022, sourceType: 'module', globals: globals.browser },
    rules: { 'eqeqeq': ['error', 'smart'], 'no-eval': 'error', 'no-var': 'error', 'prefer-const': 'error' },
  },
];
