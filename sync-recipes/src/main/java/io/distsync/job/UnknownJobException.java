package io.distsync.job;

import io.distsync.error.NotAppliedException;
import io.distsync.internal.message.Text;

/** Thrown when a command names a job that the store does not contain. Nothing was written. */
public final class UnknownJobException extends NotAppliedException {

    private static final long serialVersionUID = 1L;

    UnknownJobException(String name) {
        super("the store has no job named '" + Text.quote(name) + "'");
    }
}
