// Paths are relative to the repository's root, from which scripts/test-console runs ESLint.
import js from '@eslint/js';
import globals from 'globals';

const STAYS_TEXT = 'Keys, values and names must stay text. Use a lit-html binding.';

export default [
    js.configs.recommended,
    {
        linterOptions: { reportUnusedDisableDirectives: 'error' },
        rules: {
            eqeqeq: ['error', 'always', { null: 'ignore' }],
            'no-eval': 'error',
            'no-implied-eval': 'error',
            'no-new-func': 'error',
            'no-var': 'error',
            'prefer-const': 'error',
        },
    },
    {
        files: ['kv-service/**'],
        languageOptions: { globals: globals.browser },
        rules: {
            'no-console': 'error',
            'no-restricted-imports': ['error', { patterns: [{ group: ['**/unsafe-*', '**/static.js'], message: STAYS_TEXT }] }],
            'no-restricted-properties': [
                'error',
                ...['innerHTML', 'outerHTML', 'insertAdjacentHTML', 'srcdoc'].map((property) => ({ property, message: STAYS_TEXT })),
            ],
        },
    },
    {
        // Tests also contain functions that run in the page.
        files: ['tests/**'],
        languageOptions: { globals: { ...globals.node, ...globals.browser } },
        rules: { 'no-restricted-properties': ['error', { property: 'waitForTimeout', message: 'Wait for a condition.' }] },
    },
];
