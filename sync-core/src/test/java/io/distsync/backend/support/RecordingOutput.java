package io.distsync.backend.support;

import io.distsync.backend.Change;
import io.distsync.backend.History;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;

/** Records the decisions of a sequencer. A commit appears as its comma-separated revisions. */
final class RecordingOutput implements Sequencer.Output {

    private final List<String> log = new ArrayList<>();

    @Override
    public void deliver(List<Change> commit) {
        StringBuilder line = new StringBuilder();
        commit.forEach(change -> line.append(line.length() == 0 ? "" : ",")
                .append(change.version().revision()));
        log.add(line.toString());
    }

    @Override
    public void requestLog(Version after) {
        log.add("fill " + after.revision());
    }

    @Override
    public void reset(Version from, History.Gone seen) {
        log.add("reset " + from.revision());
    }

    List<String> take() {
        List<String> taken = List.copyOf(log);
        log.clear();
        return taken;
    }
}
