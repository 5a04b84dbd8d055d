// What the UI uses of the libraries for values. vendor.sh bundles it, because they consist of many packages.
export { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
export { jsonLanguage } from '@codemirror/lang-json';
export { yamlLanguage } from '@codemirror/lang-yaml';
export { bracketMatching, indentOnInput, syntaxHighlighting } from '@codemirror/language';
export { Compartment } from '@codemirror/state';
export { EditorView, highlightSpecialChars, keymap, lineNumbers } from '@codemirror/view';
export { classHighlighter, highlightCode } from '@lezer/highlight';
export { diffLines } from 'diff';
export { parseAllDocuments } from 'yaml';
