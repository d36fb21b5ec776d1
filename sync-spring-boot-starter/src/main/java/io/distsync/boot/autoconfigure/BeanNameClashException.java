package io.distsync.boot.autoconfigure;

/** Thrown when a bean of the application has the name of a bean that the starter needs. */
final class BeanNameClashException extends SyncConfigurationException {

    private static final long serialVersionUID = 1L;

    BeanNameClashException(String name) {
        super(
                "The application defines a bean named '" + name
                        + "', but sync-spring-boot-starter uses that name for a bean of its own.",
                "Rename your bean, for example with @Component(\"myName\") or @Bean(\"myName\"). Its class can keep its"
                        + " name. Do not enable bean overriding, because one of the two beans would be lost.");
    }
}
