import { describe, expect, it } from '@jest/globals';
import { markup } from './markup.js';

describe('the markup template tag for HTML', () => {
  it('escapes interpolated text in elements and in attributes', () => {
    const name = `<img src=x onerror="alert('&')">`;

    expect(markup`<b title="${name}">${name}</b>`.source).toBe(
      '<b title="&lt;img src=x onerror=&quot;alert(&#39;&amp;&#39;)&quot;&gt;">&lt;img src=x onerror=&quot;alert(&#39;&amp;&#39;)&quot;&gt;</b>',
    );
  });

  it('inserts nested markup and arrays of markup without escaping, and nothing for undefined', () => {
    expect(markup`<ul>${['<', '>'].map((each) => markup`<li>${each}</li>`)}${undefined}${0}</ul>`.source).toBe(
      '<ul><li>&lt;</li><li>&gt;</li>0</ul>',
    );
  });
});
