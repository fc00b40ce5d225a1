// Pictures of a conversation.

import { h, words } from './dom.js';
import { bytes as size } from './format.js';

/** `blob`: untrusted bytes of a PNG, JPEG, GIF or WebP, which cannot contain scripts. */
export function picture(blob, label) {
  const url = URL.createObjectURL(blob);
  const image = h('img', {
    src: url,
    alt: label,
    onload: () => URL.revokeObjectURL(url),
    onerror: () => {
      URL.revokeObjectURL(url);
      image.replaceWith(h('p', { class: 'notice warn' }, 'This browser cannot show the picture.'));
    },
  });
  return h('figure', { class: 'picture' }, image,
    h('figcaption', { class: 'hint' }, words(label), ` · ${blob.type} · ${size(blob.size)}`));
}
