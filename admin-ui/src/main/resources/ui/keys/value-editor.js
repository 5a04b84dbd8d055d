// @ts-check
// CodeMirror in a shadow root, where it adopts its style sheets. In the document, it would need inline styles.

import { LitElement, html } from '../vendor/lit/index.js';
import {
  Compartment,
  EditorView,
  bracketMatching,
  classHighlighter,
  defaultKeymap,
  highlightSpecialChars,
  history,
  historyKeymap,
  keymap,
  lineNumbers,
  indentOnInput,
  syntaxHighlighting,
} from '../vendor/editor/editor.js';
import { languageOf } from './values.js';

const THEME = EditorView.theme({
  '&': { maxHeight: '45vh', border: '1px solid var(--line-strong)', borderRadius: '7px', overflow: 'hidden' },
  '&.cm-focused': { outline: '2px solid var(--focus)' },
  '.cm-scroller': { font: '0.8125rem/1.5 var(--mono)' },
  '.cm-content': { minHeight: '10rem', caretColor: 'var(--ink)' },
  '.cm-gutters': { background: 'var(--ground)', color: 'var(--ink-soft)', borderColor: 'var(--line)' },
  '.cm-specialChar': { color: 'var(--bad)' },
  '.tok-propertyName': { color: 'var(--chart-3)' },
  '.tok-string': { color: 'var(--chart-1)' },
  '.tok-number, .tok-bool, .tok-keyword': { color: 'var(--chart-4)' },
  '.tok-comment': { color: 'var(--ink-soft)' },
});

/**
 * The browser would give text that replaces highlighted text an inline style.
 * @param {InputEvent} event
 * @param {EditorView} view
 */
function replaceSelection({ inputType, data }, view) {
  if (inputType !== 'insertText' || data === null || view.state.selection.main.empty) return false;
  view.dispatch(view.state.replaceSelection(data), { userEvent: 'input.type', scrollIntoView: true });
  return true;
}

/** Emits `edited` with the text in its detail. */
class ValueEditor extends LitElement {
  static properties = { text: { attribute: false }, syntax: { attribute: false } };

  constructor() {
    super();
    this.text = '';
    /** @type {import('./values.js').Syntax} */
    this.syntax = 'Text';
    this.language = new Compartment();
    /** @type {EditorView | undefined} */
    this.view = undefined;
  }

  firstUpdated() {
    this.view = new EditorView({
      doc: this.text,
      parent: /** @type {Element} */ (this.renderRoot.firstElementChild),
      extensions: [
        THEME,
        lineNumbers(),
        history(),
        bracketMatching(),
        EditorView.lineWrapping,
        syntaxHighlighting(classHighlighter),
        this.language.of([]),
        highlightSpecialChars({ addSpecialChars: /[\u00a0\u2000-\u200f\u202a-\u202f\u2060]/ }),
        indentOnInput(),
        keymap.of([...defaultKeymap, ...historyKeymap]),
        EditorView.domEventHandlers({ beforeinput: replaceSelection }),
        EditorView.contentAttributes.of({ 'aria-label': 'Value', tabindex: '0' }),
        EditorView.updateListener.of(({ docChanged, state }) => {
          if (docChanged) this.dispatchEvent(new CustomEvent('edited', { detail: state.doc.toString() }));
        }),
      ],
    });
    if (this.hasAttribute('data-focus')) this.view.focus();
  }

  /** @param {Map<string, unknown>} changed */
  updated(changed) {
    const view = /** @type {EditorView} */ (this.view);
    if (changed.has('syntax')) view.dispatch({ effects: this.language.reconfigure(languageOf(this.syntax) ?? []) });
    if (view.state.doc.toString() !== this.text) {
      view.dispatch({ changes: { from: 0, to: view.state.doc.length, insert: this.text } });
    }
  }

  disconnectedCallback() {
    super.disconnectedCallback();
    this.view?.destroy();
  }

  render() {
    return html`<div></div>`;
  }
}

customElements.define('q-value-editor', ValueEditor);
