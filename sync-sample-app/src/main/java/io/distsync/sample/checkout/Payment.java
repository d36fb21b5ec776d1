package io.distsync.sample.checkout;

/** The stand-in for a payment. The visitor chooses its result. */
enum Payment {
    ACCEPTED,
    DECLINED;

    void collect() {
        if (this == DECLINED) {
            throw new DeclinedException();
        }
    }

    /** Thrown when a payment fails. */
    static final class DeclinedException extends RuntimeException {

        private static final long serialVersionUID = 1L;

        DeclinedException() {
            super("The payment failed after the row, the event and the stock were written.");
        }
    }
}
