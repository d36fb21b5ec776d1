package io.distsync.boot.internal.config.importing;

import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Passes the documents to the parents and children of a context that do not follow them on their own. A child, such as the
 * management context, copies the sources of its parent only once.
 */
record RelatedContexts(ApplicationContext own, ConfigImport imported)
        implements ApplicationListener<ApplicationContextEvent> {

    /** Also receives the events of all descendants. */
    @Override
    public void onApplicationEvent(ApplicationContextEvent event) {
        ApplicationContext source = event.getApplicationContext();
        if (event instanceof ContextRefreshedEvent && followsDocuments(own)) {
            for (ApplicationContext context = source; context != null; context = context.getParent()) {
                if (context instanceof ConfigurableApplicationContext related
                        && related.isActive()
                        && !followsDocuments(related)) {
                    imported.sources().addMirror(related.getEnvironment().getPropertySources());
                }
            }
        } else if (event instanceof ContextClosedEvent && source instanceof ConfigurableApplicationContext closed) {
            imported.sources().removeMirror(closed.getEnvironment().getPropertySources());
        }
    }

    private boolean followsDocuments(ApplicationContext context) {
        return context.getBeanNamesForType(LiveEnvironment.class, false, false).length > 0
                && context.getBean(ConfigImport.class).application().equals(imported.application());
    }
}
