package io.distsync.event;

import java.util.List;

/**
 * The result of a command.
 *
 * @param aggregate the aggregate after the command. For a repeated command, it includes later commands
 * @param events the events that the command has caused, now or in its first execution
 * @param repeated whether the command id had already been handled
 */
public record CommandResult<S, E>(Aggregate<S> aggregate, List<E> events, boolean repeated) {

    public CommandResult {
        events = List.copyOf(events);
    }

    /** Returns the state of the {@link #aggregate()}. */
    public S state() {
        return aggregate.state();
    }
}
