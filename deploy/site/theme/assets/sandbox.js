// The gateway serves the site in a sandbox, which gives each page an opaque origin. The theme expects two things that such a page lacks.
if (window.origin === 'null') {
  for (const name of ['localStorage', 'sessionStorage']) {
    Object.defineProperty(window, name, { value: { getItem: () => null, setItem() {}, removeItem() {} } });
  }

  // A worker's script must have the page's origin, as only a blob does. The search runs in a worker.
  window.Worker = class extends Worker {
    /** @param {string | URL} script */
    constructor(script) {
      const loader = `importScripts(${JSON.stringify(new URL(script, location.href))})`;
      super(URL.createObjectURL(new Blob([loader], { type: 'text/javascript' })));
    }
  };
}
