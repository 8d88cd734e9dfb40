// One topic's traffic over time, and the selected window.
import { plural } from './format.js';
import { topicDescription } from './indexing.js';
import { html } from './lit-html/lit-html.js';
import { link, param } from './route.js';
import { sourceCatalog } from './topics.js';
import { trafficSection } from './traffic.js';
import { clockName, failure, heading, isolationSelect, loaded } from './widgets.js';
import { windowSection } from './window.js';

export function topicView() {
  const [source, topic] = [param('source'), param('topic')];
  const description = topicDescription();
  const catalog = sourceCatalog();
  const summary = description.value?.topic ?? catalog.value?.topics.find((row) => row.topic === topic);
  const details =
    summary &&
    html` · <a href=${link({ view: 'status', source, topic })}>${plural(summary.partitionCount, 'partition')}</a>
      · ${clockName(summary.eventTime)}`;
  /** @param {import('whence').Catalog} listing */
  const sections = ({ sources }) => [
    trafficSection(
      { isArchive: sources[0].kind === 'SOURCE_KIND_ARCHIVE', partitionCount: summary?.partitionCount ?? 1 },
      description,
    ),
    loaded(description, (value) => windowSection(value.topic?.topicId ?? '')),
  ];
  return html`
    ${heading(topic, html`<a href=${link({ view: 'topics' })}>Topics</a> / ${source}${details}`, isolationSelect())}
    ${description.error && !summary ? failure(description.error) : loaded(catalog, sections)}`;
}
