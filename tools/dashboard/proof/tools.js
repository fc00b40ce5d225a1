// Tools and their calls in the signed messages (SPEC.md, section 2). All functions return null
// for invalid values.
import {
  MAX_PROSE_ARGUMENTS, MAX_TOOLS, MAX_TOOL_CALLS, MAX_TOOL_CALL_ID_BYTES,
} from './limits.js';
import * as pb from './protobuf.js';

export const TOOL_CALLS = pb.repeated(pb.message(pb.schema({
  id: [1, pb.string], name: [2, pb.string], arguments: [3, pb.string],
})));
export const TOOLS = pb.repeated(pb.message(pb.schema({
  name: [1, pb.string], description: [2, pb.string], parameters: [3, pb.string],
  requireAgreed: [4, pb.bool], proseArguments: [5, pb.repeated(pb.string)],
  alwaysJudged: [6, pb.bool], strict: [7, pb.bool], guard: [8, pb.enumeration],
})));
export const IMAGES = pb.repeated(pb.message(pb.schema({
  mediaType: [1, pb.string], data: [2, pb.bytes], position: [3, pb.uint32],
})));
const IMAGE_TYPES = ['image/png', 'image/jpeg', 'image/gif', 'image/webp'];

const isToolName = (name) => /^[!-~]{1,128}$/.test(name);
const isCallId = (id) => new TextEncoder().encode(id).length <= MAX_TOOL_CALL_ID_BYTES;

// Calls have an id in conversations, and none in answers.
export function readToolCalls(calls = [], withIds) {
  const isValid = ({ id = '', name = '', arguments: text = '' }) =>
    isToolName(name) && text !== '' && (id !== '') === withIds && isCallId(id);
  return calls.length <= MAX_TOOL_CALLS && calls.every(isValid) ? calls : null;
}

// A picture stands between two characters of the text, or at one of its ends.
function readImages(images, role, content) {
  const text = new TextEncoder().encode(content);
  const read = images.map((image) => ({ position: 0, ...image }));
  const isValid = ({ mediaType, data, position }, i) => IMAGE_TYPES.includes(mediaType) && data &&
      position <= text.length && (text[position] & 0xC0) !== 0x80 &&
      (i === 0 || position >= read[i - 1].position);
  return ['user', 'tool'].includes(role) && read.every(isValid) ? read : null;
}

export function readMessage({ role = '', content = '', toolCalls, toolCallId = '', images, phase }) {
  if (phase && (role !== 'assistant' || !['commentary', 'final_answer'].includes(phase))) return null;
  const pictures = images && readImages(images, role, content);
  if (pictures === null) return null;
  const calls = readToolCalls(toolCalls, true);
  if (!['system', 'user', 'assistant', 'tool'].includes(role) || calls === null) return null;
  if (calls.length > 0 && role !== 'assistant') return null;
  if ((toolCallId !== '') !== (role === 'tool') || !isCallId(toolCallId)) return null;
  return {
    role, content, ...(calls.length > 0 && { toolCalls: calls }), ...(toolCallId && { toolCallId }),
    ...(pictures && { images: pictures }),
  };
}

export const hasPolicy = (tool) =>
  tool.requireAgreed || tool.proseArguments || tool.alwaysJudged || tool.guard;

export function readOffer({ tools = [], otherTools = [], toolUse = 0, oneToolCall = false }) {
  const names = [...tools, ...otherTools].map(({ name = '' }) => name);
  if (names.length > MAX_TOOLS || !names.every(isToolName)) return null;
  if (new Set(names).size < names.length || toolUse > 2 || otherTools.some(hasPolicy)) return null;
  if (tools.some(({ proseArguments = [] }) => proseArguments.length > MAX_PROSE_ARGUMENTS)) {
    return null;
  }
  if (tools.some(({ guard }) => guard > 2)) return null;
  if (tools.length === 0 && (toolUse !== 0 || oneToolCall || names.length > 0)) return null;
  return { tools, toolUse, oneToolCall, ...(otherTools.length > 0 && { otherTools }) };
}
