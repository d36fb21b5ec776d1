package io.distsync.boot.docs;

import io.distsync.DistributedSync;
import io.distsync.SyncTopic;
import io.distsync.boot.SyncListener;
import java.util.regex.Pattern;
import org.springframework.stereotype.Component;

@Component
class WordFilter {

    @SyncTopic("blocked_words")
    record Rule(String regex) {}

    private final DistributedSync<Rule> rule;
    private volatile Pattern blocked = Pattern.compile("spam");

    WordFilter(DistributedSync<Rule> rule) {
        this.rule = rule;
    }

    void block(String regex) {
        rule.put(new Rule(regex));
    }

    @SyncListener
    void changed(Rule current) {
        blocked = Pattern.compile(current.regex());
    }

    boolean accepts(String message) {
        return !blocked.matcher(message).find();
    }
}
