package io.distsync.internal.value;

/** The refusal of {@code asMap()} to store or show a value that it cannot make {@link ReadOnly}. */
public final class MutableValueException extends IllegalArgumentException {

    private static final long serialVersionUID = 1L;

    public MutableValueException(String map, Class<?> type) {
        super(
                "asMap() refuses map '" + map + "', because it cannot make a " + type.getTypeName()
                        + " read-only, and a change of that object would not be stored. Use asMapOfCopies(), and make each change inside"
                        + " compute or put the changed copy. Or store Long, String, List, Set, Map and records of them that have no setter and keep no modifiable copy");
    }
}
