package io.distsync.backup;

import io.distsync.backend.Entry;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.codec.Codec;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Consumer;

/**
 * A recipe's instructions for the backup of its topics. A backup finds the rules with {@link ServiceLoader}, so they also apply on
 * a node that does not use the recipe. A recipe needs no rule if each of its topics is valid by itself.
 *
 * <p>A backup reads the topics of all rules before any other topic. A record of finished work is therefore never newer than the
 * effects of that work in the application's topics. The copy of a {@link io.distsync.backend.StoreSnapshot} needs neither this
 * order nor an inspection.
 */
public interface BackupRule {

    /**
     * Returns the prefixes of the recipe's topics. A backup reads all topics of one prefix before it lists those of the next prefix.
     * No prefix of any rule may start with another one.
     */
    List<String> prefixes();

    /** Returns whether a topic with one of the prefixes has no lasting state. A backup omits it, and a restore ignores it. */
    default boolean isTransient(String topic) {
        return false;
    }

    /**
     * Returns whether the renewable leases in these topics have holders. A backup omits their entries, and a restore waits for their
     * end. Without holders, each leased entry is restored with the time that it had left at the backup.
     */
    default boolean hasHolders() {
        return true;
    }

    /** Starts a check of the copied topics. A backup calls this method before each attempt to read them. */
    default Inspection inspect(Source source) {
        return Optional::empty;
    }

    /** The running store. Its methods block and retry. */
    interface Source {

        /** Passes the name of each topic with the prefix to the action, at least once. */
        void forEachTopic(String prefix, Consumer<String> action);

        /** Reads entries. The page may end early if the values are large. */
        Page read(String topic, Selection selection);

        /** Returns the codec of the application. */
        Codec codec();
    }

    /** Checks that the topics of one attempt fit together. One thread makes all calls. */
    interface Inspection {

        /** Receives each copied entry. A later entry with the same key replaces an earlier one. */
        default void onEntry(String topic, Entry entry) {}

        /**
         * Returns why the copies do not fit together, if they do not. The backup then reads them again, and fails with this text
         * after a few attempts.
         */
        Optional<String> finish();
    }
}
