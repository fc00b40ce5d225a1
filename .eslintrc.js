/* eslint-env node */
module.exports = {
  "root": true,
  "extends": "eslint:recommended",
  "env": {"browser": true, "es6": true},
  "globals": {
    "BigInt": "readonly",
    "TextDecoderStream": "readonly",
    "globalThis": "readonly",
    "structuredClone": "readonly"
  },
  "parserOptions": {"ecmaVersion": 2022, "sourceType": "module"},
  "rules": {
    "eqeqeq": ["error", "smart"],
    "no-eval": "error",
    "no-implied-eval": "error",
    "no-var": "error",
    "prefer-const": "error",
    // ESLint 6 reports correct private methods and asynchronous functions.
    "no-dupe-class-members": "off",
    "require-atomic-updates": "off"
  }
};
