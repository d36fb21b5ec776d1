package io.distsync.boot.internal.job;

import io.distsync.boot.SyncJob;
import io.distsync.boot.internal.method.BeanMethods;
import io.distsync.boot.internal.method.InterceptedMethod;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;

/**
 * Finds the {@link SyncJob} methods of the context after all singletons are created. A method that the declared type of a lazy
 * bean does not show is scheduled when the bean is created, as with {@code @Scheduled}.
 */
public final class JobScanner implements SmartInitializingSingleton {

    private final ConfigurableListableBeanFactory beans;
    private final DeclaredJobs jobs;
    private final CreatedJobs created;
    private final Map<Place, List<String>> declaredNames = new ConcurrentHashMap<>();
    private volatile boolean scanned;

    /** Identifies a method of a bean, whether the declared type or the class of the bean has shown it. */
    private record Place(String beanName, String method, List<Class<?>> parameters) {

        static Place of(String beanName, Method method) {
            String name = Modifier.isPrivate(method.getModifiers())
                    ? ClassUtils.getQualifiedMethodName(method)
                    : method.getName();
            return new Place(beanName, name, List.of(method.getParameterTypes()));
        }
    }

    public JobScanner(ConfigurableListableBeanFactory beans, DeclaredJobs jobs, CreatedJobs created) {
        this.beans = beans;
        this.jobs = jobs;
        this.created = created;
    }

    @Override
    public void afterSingletonsInstantiated() {
        for (Class<? extends Annotation> annotation : JobMethod.ANNOTATIONS) {
            BeanMethods.forEach(beans, annotation, (beanName, type, method, found) -> addOnce(beanName, type, method));
        }
        scanned = true;
        created.reportTo(this::addCreated);
    }

    private void addCreated(String beanName, Class<?> type, Method method) {
        if (beans.containsBean(beanName) && !FactoryBean.class.isAssignableFrom(type)) {
            addOnce(beanName, type, method);
        }
        if (!declaredNames.containsValue(namesOf(method))) {
            throw InterceptedMethod.of(SyncJob.class, method, type)
                    .invalid(
                            "is not scheduled, because its object is no bean, or its bean's declared type has another job.",
                            "Declare the object as a bean with its own class.");
        }
    }

    private void addOnce(String beanName, Class<?> type, Method method) {
        Place place = Place.of(beanName, method);
        if (declaredNames.putIfAbsent(place, namesOf(method)) != null) {
            return;
        }
        try {
            JobMethod job = JobMethod.of(beanName, type, method);
            // A lazy bean must fail at startup, not at its first run. After the scan, the bean may be in creation.
            if (jobs.add(job) && !scanned) {
                JobTarget.check(job, beans);
            }
        } catch (RuntimeException e) { // The next creation of the bean must fail too.
            declaredNames.remove(place);
            throw e;
        }
    }

    private static List<String> namesOf(Method method) {
        return JobMethod.jobsOf(method).stream().map(SyncJob::name).toList();
    }
}
