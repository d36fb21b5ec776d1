// Shows the Raft cluster as this node sees it. The panel stays hidden in the other modes.
import { addPanel, $, row, setText, integers } from './panel.js';

const panel = addPanel({
  id: 'raft',
  title: 'Raft members',
  markup: `
    <dl class="figures">
      <div><dt>Leader</dt><dd id="raft-leader">–</dd></div>
      <div><dt>Term</dt><dd id="raft-term">–</dd></div>
      <div><dt>Log index</dt><dd id="raft-index">–</dd></div>
    </dl>
    <table>
      <thead><tr><th scope="col">Member</th><th scope="col">Role</th><th scope="col">Lag</th></tr></thead>
      <tbody id="raft-members"></tbody>
    </table>`,
});
panel.card.hidden = true;

function role(member, leader) {
  if (member.name === leader) {
    return 'leader';
  }
  return member.voter ? 'voter' : 'listener';
}

panel.poll('api/raft', ({ status }) => {
  panel.card.hidden = !status;
  if (!status) {
    return;
  }
  setText($('raft-leader'), status.leader ?? '–');
  setText($('raft-term'), integers.format(status.term));
  setText($('raft-index'), status.appliedIndex < 0 ? '–' : integers.format(status.appliedIndex));
  $('raft-members').replaceChildren(...status.members.map((member) => row(
    member.name === status.name ? `${member.name} (this node)` : member.name,
    role(member, status.leader),
    status.hasMajority ? integers.format(member.lag) : '–')));
  if (status.problem) {
    panel.say(status.problem, 'warn');
  } else if (status.hasMajority) {
    panel.say('This node reaches a majority.', 'good');
  } else {
    panel.say('This node reaches no majority, so its updates fail.', 'bad');
  }
});
