/* global SwaggerUIBundle, URL, fetch, location */
const description = await (await fetch('docs/openapi.json')).json();
SwaggerUIBundle({
  // Requests are relative to this page, because a proxy may serve the shop under a path.
  spec: { ...description, servers: [{ url: new URL('.', location.href).pathname }] },
  dom_id: '#api',
  deepLinking: true,
  tryItOutEnabled: true,
  validatorUrl: null,
});
