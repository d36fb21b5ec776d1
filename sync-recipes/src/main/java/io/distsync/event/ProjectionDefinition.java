package io.distsync.event;

import io.distsync.internal.message.Text;
import java.util.List;
import java.util.Objects;

/** The fixed parts of a projection. An event handler is a projection whose model is {@link SideEffects}. */
record ProjectionDefinition<E>(EventLog<E> events, String name, ReadModel<E> model, ProjectionOptions options) {

    private static final String HANDLER_SUFFIX = " (event handler)";
    private static final String HANDLERS = "handler:";
    private static final String PROJECTIONS = "projection:";
    private static final String UPGRADES = "projection-upgrade:";

    ProjectionDefinition {
        ArgumentChecks.name("projection name", name);
        Objects.requireNonNull(model, "model");
        events.check(Objects.requireNonNull(options, "options").filter());
    }

    /** Returns the key of a handler's record. It never continues the record of a projection with the same name. */
    static String handlerKey(String name) {
        return name + HANDLER_SUFFIX;
    }

    /** Names the projection or the handler with the given key. */
    static String describe(String key) {
        return (isHandlerKey(key) ? "event handler '" : "projection '") + Text.quote(nameOf(key)) + "'";
    }

    static boolean isHandlerKey(String key) {
        return key.endsWith(HANDLER_SUFFIX);
    }

    static String nameOf(String key) {
        return isHandlerKey(key) ? key.substring(0, key.length() - HANDLER_SUFFIX.length()) : key;
    }

    /** Returns the names of the elections whose leader can write the projection or run the handler with the given key. */
    static List<String> elections(String store, String key) {
        return isHandlerKey(key)
                ? List.of(election(HANDLERS, store, nameOf(key)))
                : List.of(election(PROJECTIONS, store, key), election(UPGRADES, store, key));
    }

    boolean isHandler() {
        return model instanceof SideEffects;
    }

    /** Returns the key of the record. */
    String key() {
        return isHandler() ? handlerKey(name) : name;
    }

    /** Returns the version, which only a shared read model has. */
    int version() {
        return model.isShared() ? options.version() : 1;
    }

    /** Returns the definition whose read model uses the transactions of the container, if there is one. */
    ProjectionDefinition<E> inContainer() {
        return withModel(events.work().withTransactions(model));
    }

    ProjectionDefinition<E> withModel(ReadModel<E> other) {
        return new ProjectionDefinition<>(events, name, other, options);
    }

    /** Returns the name of the owners' election. */
    String election() {
        return election(isHandler() ? HANDLERS : PROJECTIONS, events.name(), name);
    }

    /** Returns the name of the election among the nodes whose version is above that of the active generation. */
    String upgradeElection() {
        return election(UPGRADES, events.name(), name);
    }

    /** Escapes the separator in the first name, so different projections never share an election. */
    private static String election(String kind, String store, String name) {
        return kind + store.replace("%", "%25").replace("/", "%2F") + "/" + name;
    }

    @Override
    public String toString() {
        return "'" + Text.quote(name) + "'" + (isHandler() ? HANDLER_SUFFIX : "") + " of event store '"
                + Text.quote(events.name()) + "'";
    }
}
