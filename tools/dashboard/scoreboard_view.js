// The scoreboard of a round (`board` in a node's report): a row for each answer, and a column for each judge. The
// explicit roles keep it a table for screen readers where a narrow box draws each row in two lines.

import { boxedText } from './answers.js';
import { findingParts, remarkView } from './confidence_view.js';
import { append, fill, h, words } from './dom.js';
import { plural } from './format.js';
import { icon } from './icons.js';
import { namesInProof } from './names.js';
import { reasonsFor } from './reasons.js';
import { judgesOf } from './report.js';

const MAX_JUDGES = 5, MAX_ROWS = 4;  // without a click
const MAX_REPEATED_LENGTH = 24;

// Of a judge's single score. A cell can be the mean of the criteria, which is another number.
export const unitOf = ({ reads }) => (reads === 'overall' ? 'of 20' : 'of 20 overall');

// A template has each member's name in braces.
const labelled = (template, who) => template.replaceAll(/\{(.+?)\}/g, (_, name) => who.text(name));

const cell = (attributes, ...children) => h('td', { role: 'cell', ...attributes }, children);
const rowHeader = (...children) => h('th', { role: 'rowheader', scope: 'row' }, children);
const columnHeader = (attributes, ...children) => h('th', { role: 'columnheader', scope: 'col', ...attributes }, children);
const sign = (mark, meaning) => h('b', { role: 'img', 'aria-label': meaning }, mark);

/** Gives an element of the class `mark` the colour of a score from 0 to 20, and returns it. */
export function coloured(element, score) {
  element.style.setProperty('--mark', score / 20);
  return element;
}

function scoreCell(given) {
  if (!given) return cell({}, h('span', { class: 'mark none' }, sign('-', 'no score')));
  if (given.too_long) return cell({}, h('span', { class: 'mark none' }, 'too long', given.objects && [' ', sign('!', 'objects')]));
  const { score, objects, left_out: isLeftOut, unread } = given, text = score.toFixed(1);
  const element = h('span', { class: 'mark', 'data-objects': objects, 'data-left-out': Boolean(isLeftOut) },
    isLeftOut ? sign(`(${text})`, `${text}, not counted`) : text,
    objects && [' ', sign('!', 'objects')], unread && [' ', sign('?', 'not read whole')]);
  return cell({}, coloured(element, score));
}

// A column is {heading, pick(cells)}.
const judgeColumn = ({ agent, scored, far, ranks_only: ranksOnly }, place, who) => ({
  heading: columnHeader({ 'data-judge': agent }, h('small', {}, scored ? 'judge' : 'no scores',
    far && [' ', sign('*', 'far from the other judges')], ranksOnly && [' ', sign('~', 'only ranks')]), ' ', who.judge(agent)),
  pick: (cells) => cells[place],
});

function rangeColumns({ judges }) {
  const sorted = (cells) => cells.filter((one) => one && (!one.left_out || one.objects)).sort((a, b) => a.score - b.score);
  const heading = (word) => columnHeader({}, h('small', {}, plural(judges.length, 'judge')), ' ', word);
  return [
    { heading: heading('lowest'), pick: (cells) => sorted(cells)[0] },
    { heading: heading('highest'), pick: (cells) => sorted(cells).at(-1) },
  ];
}

// The cells can suggest another winner. The criteria of these two rows then show the reason.
function rowsWithCriteria({ rows, open_criteria: isOpen }) {
  const total = ({ cells }) => cells.reduce((sum, one) => sum + (one?.score ?? 0), 0);
  return isOpen ? [rows[0], ...rows.slice(1).sort((a, b) => total(b) - total(a)).slice(0, 1)] : [];
}

class Board {
  /** `others`: the other results of the summary, whose reasons stand in their rows. answerOf(name): the content of an open row. */
  constructor(board, who, caption, others, answerOf) {
    Object.assign(this, { board, who, caption, others, answerOf, isWhole: false, open: new Set() });
    this.isUnanimous = board.rows[0].shared === board.rows.length;
    this.lastHeading = board.column ?? (!this.isUnanimous && board.rows.some(({ group }) => group) ? 'same result' : null);
    this.box = h('div', { class: 'table-box' });
    const isLarge = board.judges.length > MAX_JUDGES || this.shownRows().length < board.rows.length;
    const onclick = ({ currentTarget: button }) => {
      this.isWhole = !this.isWhole;
      button.setAttribute('aria-expanded', String(this.isWhole));
      this.draw();
    };
    this.element = [this.box, isLarge && h('button', { type: 'button', class: 'unfold', 'aria-expanded': 'false', onclick },
      icon('down'), `All ${plural(board.rows.length, 'answer')} and ${plural(board.judges.length, 'judge')}`)];
    this.draw();
  }

  otherOf({ agent }) { return this.others.find(({ agents }) => agents[0] === agent); }

  shownRows() { return this.board.rows.filter((row, place) => this.isWhole || place < MAX_ROWS || this.otherOf(row)); }

  draw() {
    const { board, who, lastHeading } = this, hasMany = board.judges.length > MAX_JUDGES, scrolls = hasMany && this.isWhole;
    this.columns = hasMany && !scrolls ? rangeColumns(board) : board.judges.map((judge, i) => judgeColumn(judge, i, who));
    this.width = this.columns.length + (lastHeading ? 1 : 0);
    const absent = (agent) => h('tbody', { role: 'rowgroup', class: 'absent' },
      h('tr', { role: 'row' }, rowHeader(who(agent), ': no answer'), cell({ colspan: this.width })));
    const table = h('table', { role: 'table', class: scrolls ? 'wide' : 'fits', tabindex: scrolls && '0' },
      h('caption', {}, this.caption),
      h('thead', { role: 'rowgroup' }, h('tr', { role: 'row' }, columnHeader({}, h('small', {}, 'answer of')),
        this.columns.map(({ heading }) => heading), lastHeading && columnHeader({ class: 'total' }, lastHeading))),
      this.shownRows().map((row) => this.rowGroup(row)), board.absent.map(absent));
    table.style.setProperty('--columns', this.width);
    fill(this.box, table);
  }

  total({ score, group, shared }) {
    if (score !== null) return score.toFixed(1);
    return group ? `${shared} of ${this.board.asked}` : '';
  }

  // Without a label, a letter shows which answers share a result.
  result(row) {
    const { group, result, noted_by: judge } = row, { rows } = this.board;
    const isRepeated = group !== null && rows[rows.indexOf(row) - 1]?.group === group;
    if (this.isUnanimous && (isRepeated || !result)) return null;
    if (!result) return group && `result ${group}`;
    if (isRepeated && (judge || result.length > MAX_REPEATED_LENGTH)) return 'the same result';
    return [h('q', {}, words(result.replaceAll(/\s+/g, ' '))), judge && [' according to ', this.who.judge(judge)]];
  }

  criteria({ cells, medians }) {
    return this.board.criteria.map((name, i) => h('tr', { role: 'row', class: 'criterion' }, rowHeader(words(name)),
      this.columns.map(({ pick }) => cell({}, pick(cells)?.criteria[i].toFixed(1) ?? '-')),
      this.lastHeading && cell({ class: 'total' }, medians?.[i].toFixed(1))));
  }

  rowGroup(row) {
    const { who, open } = this, wins = row === this.board.rows[0], other = this.otherOf(row);
    const toggle = h('button', { type: 'button', class: 'unfold', title: 'Show the details of this answer' }, icon('down'), who(row.agent));
    const main = h('tr', { role: 'row' },
      rowHeader(toggle, ' ', h('span', { class: 'result' }, wins && h('span', { class: 'badge wins' }, 'winner'), ' ', this.result(row),
        row.rejected && [' ', h('span', { 'data-standing': 'rejected' }, 'rejected')])),
      this.columns.map(({ pick }) => scoreCell(pick(row.cells))), this.lastHeading && cell({ class: 'total' }, this.total(row)));
    const wholeRow = (name, content) => h('tr', { role: 'row', class: name }, cell({ colspan: this.width + 1 }, content));
    const reason = other?.remark && wholeRow('reason',
      h('div', { class: 'remark' }, remarkView(other.remark, who, row.agent, unitOf(this.board))));
    const group = h('tbody', { role: 'rowgroup', 'data-agent': row.agent, 'data-wins': wins }, main);
    const show = () => {
      const isOpen = open.has(row), hasCriteria = (isOpen && this.board.reads === 'criteria') || rowsWithCriteria(this.board).includes(row);
      toggle.setAttribute('aria-expanded', String(isOpen));
      while (main.nextSibling) main.nextSibling.remove();
      append(group, [hasCriteria && this.criteria(row), isOpen ? wholeRow('read', this.answerOf(row.agent)) : reason]);
    };
    toggle.addEventListener('click', () => {
      if (!open.delete(row)) open.add(row);
      show();
    });
    show();
    return group;
  }
}

/**
 * REQUIRES, here and below: the report's explanation has a board, and its proof is valid. markdown(text): as for wholeText().
 * actionOf(answer): a button below an opened answer, if the page has one. `hasTexts`: false if the page has the answers elsewhere.
 */
export function boardView(report, { markdown, actionOf, hasTexts = true } = {}) {
  const { board, summary } = report.explanation, who = namesInProof(report);
  const { caption, sentence, notes, legend } = board.templates, text = (template) => words(labelled(template, who));
  const answerOf = (author) => {
    const answer = report.answers.find(({ name }) => name === author);
    return h('div', { class: 'answer' }, hasTexts && boxedText(answer, markdown), reasonsFor(author, judgesOf(report), who), actionOf?.(answer));
  };
  return h('div', { class: 'board' }, h('p', { class: 'why' }, text(sentence)), notes.map((note) => h('p', { class: 'note' }, text(note))),
    new Board(board, who, caption, summary.other_results, answerOf).element,
    legend.length > 0 && h('ul', { class: 'legend', 'aria-label': 'Marks' },
      legend.map((line) => h('li', {}, h('b', {}, line.mark), ' ', text(line.text)))));
}

/** The board's notes that name this member, such as the reason why its better scores have lost. */
export const notesOn = (report, name) => report.explanation.board.templates.notes.filter((note) => note.includes(`{${name}}`))
  .map((note) => h('p', { class: 'note' }, words(labelled(note, namesInProof(report)))));

/** For findingParts(). */
export function optionsOfFindings(report) {
  const { board, summary, confidence } = report.explanation;
  return {
    winner: board.rows[0].agent, unit: unitOf(board), further: confidence.objections.slice(summary.objections.length),
    others: board.templates.others && labelled(board.templates.others, namesInProof(report)),
  };
}

/** The objections or the remark below a board. */
export const decisionFindings = (report) => findingParts(report.explanation.summary, namesInProof(report), optionsOfFindings(report));
