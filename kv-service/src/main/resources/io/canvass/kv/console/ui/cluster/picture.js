// The members on a ring, with their links. Positions are percentages, so that text keeps its size on any screen.
import { number } from '../core/format.js';
import { html, nothing, svg } from '../core/html.js';
import { iconPath } from '../parts/icons.js';
import { plainText } from '../parts/text.js';
import { linkBetween, pairs, relaysBetween, roleOf } from './roles.js';

/** @typedef {import('../core/cluster.js').Status} Status */
/** @typedef {{x: number, y: number}} Point x in percent, y in pixels */
/** @typedef {Point & {member: import('../core/cluster.js').Member}} Place */

const COMPACT = new Intl.NumberFormat('en', { notation: 'compact' });
const MIN_HEIGHT = 290;
const ROW_HEIGHT = 92;
const MESH_ROW_HEIGHT = 130;
const MARGIN = 64;
const MAX_NAME_LENGTH = 12;
// A larger ring bundles the leader's links at its centre. Of the others, it shows only those that tell something.
const MAX_FULL_MESH = 5;

/** @param {Status} status */
export function picture(status) {
    const lastRow = Math.floor(status.members.length / 2);
    const rowHeight = status.members.length > MAX_FULL_MESH ? ROW_HEIGHT : MESH_ROW_HEIGHT;
    const height = Math.max(MIN_HEIGHT, lastRow * rowHeight + 2 * MARGIN);
    const places = ring(status.members, height);
    const summary = status.members.map((member) => `${member.id}: ${roleOf(member, status).label}`).join(', ');
    return html`
        <div class="card-header">
            <h2>Topology</h2>
            <div class="legend" aria-hidden="true">
                ${[['leading', 'Replicating'], ['up', 'Connected'], ['silent', 'Silent'], ['down', 'Down']].map(([kind, label]) => html`
                    <span><svg width="18" height="4" class="link ${kind}"><line x2="18" y1="2" y2="2"></line></svg>${label}</span>`)}
            </div>
        </div>
        <div class="canvas">
            <svg width="100%" height=${height} role="img" aria-label=${plainText(summary)}>
                ${links(places, status, { x: 50, y: height / 2 })}
                ${places.map((place) => card(place, status))}
            </svg>
        </div>`;
}

/**
 * Members keep their places when roles change. Rows are evenly spaced, so that cards never overlap.
 *
 * @param {Status['members']} members
 * @param {number} height
 * @returns {Place[]}
 */
function ring(members, height) {
    const size = members.length;
    return members.map((member, index) => {
        if (size <= 2) {
            return { member, x: size === 1 ? 50 : 22 + 56 * index, y: height / 2 };
        }
        const row = Math.min(index, size - index);
        const side = row === 0 || 2 * row === size ? 0 : Math.sign(size / 2 - index);
        const x = 50 + side * Math.max(22, 30 * Math.sin((2 * Math.PI * row) / size));
        return { member, x, y: MARGIN + (row / Math.floor(size / 2)) * (height - 2 * MARGIN) };
    });
}

/**
 * @param {Place[]} places
 * @param {Status} status
 * @param {Point} centre
 */
function links(places, { leader }, centre) {
    const bundled = places.length > MAX_FULL_MESH;
    const head = places.find(({ member }) => member.id === leader);
    const lines = pairs(places).map(([one, other]) => {
        const state = linkBetween(one.member, other.member);
        const leads = one === head || other === head;
        const running = one.member.state !== 'unreachable' && other.member.state !== 'unreachable';
        if (!state || (bundled && !leads && !(running && (state !== 'up' || !head)))) {
            return nothing;
        }
        const [from, to] = bundled && leads ? [centre, one === head ? other : one] : [one, other];
        const title = `${one.member.id} and ${other.member.id}: ${state}`;
        const relays = relaysBetween(one.member, other.member).map((id) => shortened(plainText(id)));
        return line(from, to, leads && state === 'up' ? 'leading' : state, title, relays.join(', '));
    });
    return [lines, bundled && head ? line(head, centre, 'leading trunk', head.member.id) : nothing];
}

/**
 * @param {Point} from
 * @param {Point} to
 * @param {string} kind
 * @param {string} title
 * @param {string} [relays]
 */
function line(from, to, kind, title, relays) {
    return svg`
        <g class="link ${kind}">
            <title>${plainText(title)}</title>
            <line x1="${from.x}%" y1=${from.y} x2="${to.x}%" y2=${to.y}></line>
            ${kind === 'down' || kind === 'silent' ? svg`
                <svg x="${(from.x + to.x) / 2}%" y=${(from.y + to.y) / 2}>
                    <circle r="9"></circle>
                    ${relays ? svg`<text y="24">via ${relays}</text>` : nothing}
                    <path class="icon" transform="scale(.75) translate(-8 -8)" d=${iconPath(kind === 'down' ? 'cross' : 'minus')}></path>
                </svg>` : nothing}
        </g>`;
}

/**
 * @param {Place} place
 * @param {Status} status
 */
function card({ member, x, y }, status) {
    const role = roleOf(member, status);
    const name = plainText(member.id);
    const facts = [
        member.state === 'unreachable' ? 'no answer' : member.epoch === undefined ? '' : `epoch ${number(member.epoch)}`,
        member.lag === undefined ? '' : `lag ${COMPACT.format(member.lag)}`,
    ];
    return svg`
        <svg x="${x}%" y=${y} class="node ${role.tone} ${member.state} ${member.voter ? '' : 'observer'}">
            <title>${name}</title>
            <g>
                <rect x="-59" y="-31" width="118" height="62" rx="8"></rect>
                <text class="node-name" x="-49" y="-12">${shortened(name)}</text>
                <path class="icon" transform="translate(-50 -5.5) scale(.72)" d=${iconPath(role.icon)}></path>
                <text class="node-role" x="-35" y="4">${plainText(role.label)}</text>
                <text class="node-facts" x="-49" y="21">${facts.filter(Boolean).join(' · ')}</text>
            </g>
        </svg>`;
}

/** @param {string} name names in a cluster mostly differ at their end */
function shortened(name) {
    return name.length <= MAX_NAME_LENGTH ? name : `${name.slice(0, 5)}…${name.slice(6 - MAX_NAME_LENGTH)}`;
}
