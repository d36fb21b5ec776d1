package io.distsync.testsupport.history;

import java.util.Optional;

/**
 * The sequential specification that a concurrent history is checked against.
 *
 * @param <S> the state, which is immutable, non-null and implements equals and hashCode
 * @param <I> the input of an operation
 * @param <O> the result of an operation
 */
public interface SequentialModel<S, I, O> {

    S initial();

    /** Returns the state after the operation, or empty if the output is impossible in this state. */
    Optional<S> next(S state, I input, O output);

    /** Returns the state after an operation with an unknown result, or empty if the operation would change nothing. */
    Optional<S> nextUnanswered(S state, I input);
}
