/* global SwaggerUIBundle, URL, fetch, location */

/** Swagger UI gives its list of servers no accessible name. */
function withLabel(Servers, { React }) {
  const ref = (wrapper) => wrapper?.querySelector('select')?.setAttribute('aria-label', 'Servers');
  return (props) => React.createElement('div', { ref }, React.createElement(Servers, props));
}

const description = await (await fetch('docs/openapi.json')).json();
SwaggerUIBundle({
  // Requests are relative to this page, because a proxy may serve the shop under a path.
  spec: { ...description, servers: [{ url: new URL('.', location.href).pathname }] },
  dom_id: '#api',
  plugins: [{ wrapComponents: { Servers: withLabel } }],
  deepLinking: true,
  tryItOutEnabled: true,
  validatorUrl: null,
});
