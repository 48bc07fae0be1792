// Paths are relative to engine/src, because ESLint only checks files below its working directory.

import js from '@eslint/js';
import globals from 'globals';

const PARSES_HTML = ['innerHTML', 'outerHTML', 'insertAdjacentHTML'];

export default [
  js.configs.recommended,
  {
    files: ['main/resources/web/*.js'],
    languageOptions: {globals: globals.browser},
    rules: {
      'eqeqeq': 'error',
      'no-eval': 'error',
      'no-var': 'error',
      'prefer-const': 'error',
      'no-restricted-properties': ['error', ...PARSES_HTML.map((property) =>
        ({property, message: "Build elements with dom.js, so that users' text stays text."}))],
    },
  },
];
