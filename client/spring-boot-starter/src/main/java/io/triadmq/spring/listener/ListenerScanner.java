package io.triadmq.spring.listener;

import io.triadmq.client.BatchingListener;
import io.triadmq.client.Filter;
import io.triadmq.client.consume.AllocationStrategy;
import io.triadmq.protocol.message.NameRules;
import io.triadmq.protocol.message.TagExpression;
import io.triadmq.spring.ListenerErrorHandler;
import io.triadmq.spring.ListenerInterceptor;
import io.triadmq.spring.TriadListener;
import io.triadmq.spring.internal.IdleProbe;
import io.triadmq.spring.transaction.Databases;
import io.triadmq.spring.transaction.OnceTransaction;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Finds and validates the {@link TriadListener} methods of all beans. It creates lazy beans that have one. */
public final class ListenerScanner {
    private final ConfigurableListableBeanFactory beans;
    private final Environment environment;
    private final Databases databases;

    public ListenerScanner(ConfigurableListableBeanFactory beans, Environment environment, Databases databases) {
        this.beans = beans;
        this.environment = environment;
        this.databases = databases;
    }

    /** @throws IllegalStateException naming the first method that is wrong */
    List<ListenerGroup> scan() {
        Map<String, ListenerGroup> groups = new TreeMap<>();
        GroupOverrides overrides = new GroupOverrides(environment);
        for (String beanName : beans.getBeanNamesForType(Object.class)) {
            Class<?> type = classOf(beanName);
            if (type == null) {
                continue;
            }
            annotatedMethods(type).forEach((method, declared) -> {
                String overridden = "";
                try {
                    String group = name(declared.group(), NameRules::groupProblem);
                    overridden = overrides.describe(group);
                    TriadListener listener = overrides.applyTo(declared, group);
                    ConsumerOptions settings = ConsumerOptions.of(
                            listener, autoStartup(listener), allocation(listener), resolve(listener.lane()));
                    ListenerGroup members = groups.computeIfAbsent(
                            group,
                            absent -> new ListenerGroup(
                                    group,
                                    settings,
                                    overrides.propertiesOf(group),
                                    settings.batched() && BatchRules.allowBatches(group, interceptors())));
                    members.add(describe(beanName, type, method, listener, members), settings);
                } catch (IllegalArgumentException | IllegalStateException | BeansException e) {
                    throw new IllegalStateException(
                            "@TriadListener on " + ClassUtils.getQualifiedMethodName(method, type) + ": "
                                    + e.getMessage() + overridden,
                            e);
                }
            });
        }
        overrides.validate(groups);
        return List.copyOf(groups.values());
    }

    IdleProbe idleProbe() {
        return beans.getBean(IdleProbe.class);
    }

    /** The class behind any proxies. Null for the target of a scoped proxy, which is called through that proxy. */
    private @Nullable Class<?> classOf(String beanName) {
        if (ScopedProxyUtils.isScopedTarget(beanName)) {
            return null;
        }
        Object instance = beans.getSingleton(beanName);
        Class<?> type = instance != null && AopUtils.isAopProxy(instance)
                ? AopProxyUtils.ultimateTargetClass(instance)
                : AutoProxyUtils.determineTargetClass(beans, beanName);
        return type == null ? null : ClassUtils.getUserClass(type);
    }

    private static Map<Method, TriadListener> annotatedMethods(Class<?> type) {
        if (type.getName().startsWith("org.springframework.")
                || !AnnotationUtils.isCandidateClass(type, TriadListener.class)) {
            return Map.of();
        }
        MethodIntrospector.MetadataLookup<TriadListener> lookup =
                method -> AnnotatedElementUtils.findMergedAnnotation(method, TriadListener.class);
        try {
            return MethodIntrospector.selectMethods(type, lookup);
        } catch (IllegalStateException
                | NoClassDefFoundError e) { // a library's bean whose methods name an absent optional class
            LoggerFactory.getLogger(ListenerScanner.class)
                    .warn("cannot search {} for @TriadListener: {}", type.getName(), e.toString());
            return Map.of();
        }
    }

    private ListenerMethod describe(
            String beanName, Class<?> type, Method method, TriadListener listener, ListenerGroup group) {
        Assert.isTrue(listener.topic().length > 0, "the topic is missing");
        Assert.isTrue(listener.batchSize() >= 0, "batchSize must not be negative, got " + listener.batchSize());
        Assert.isTrue(!listener.shared() || listener.batchSize() == 0, "batchSize cannot be combined with shared");
        Assert.isTrue(
                !listener.broadcasting() || !listener.once(),
                "once cannot be combined with broadcasting: only one process would get each message");
        Assert.isTrue(beans.isSingleton(beanName), "bean '" + beanName + "' must be a singleton");
        Assert.isTrue(listener.once() || !listener.batched(), "batched needs once");
        Object bean = beans.getBean(beanName);
        if (listener.batched()) {
            BatchRules.requireNoOuterAdvice(bean, method, type);
        }
        int defaultBatchSize = group.batchLimit() != null ? BatchingListener.MAX_MESSAGES : 1;
        return new ListenerMethod(
                ClassUtils.getQualifiedMethodName(method, type),
                Stream.of(listener.topic())
                        .map(topic -> name(topic, NameRules::topicProblem))
                        .distinct()
                        .toList(),
                filter(listener, group.name()),
                listener.batchSize() > 0 ? listener.batchSize() : defaultBatchSize,
                bean,
                invocable(method, type, bean),
                new Signature(method, type, listener, this::resolve),
                listener.once() ? new OnceTransaction(databases, beans, group.name(), method, type) : null,
                listener.threads() == 0 && !environment.containsProperty("triadmq.listener.threads"),
                interceptors(),
                listener.errorHandler().isEmpty()
                        ? beans.getBeanProvider(ListenerErrorHandler.class).getIfUnique()
                        : beans.getBean(resolve(listener.errorHandler()), ListenerErrorHandler.class));
    }

    private List<ListenerInterceptor> interceptors() {
        return beans.getBeanProvider(ListenerInterceptor.class).orderedStream().toList();
    }

    private @Nullable AllocationStrategy allocation(TriadListener listener) {
        String name = resolve(listener.allocation());
        return name.isEmpty() ? null : beans.getBean(name, AllocationStrategy.class);
    }

    private boolean autoStartup(TriadListener listener) {
        String value = resolve(listener.autoStartup());
        Assert.isTrue(value.matches("(?i)true|false"), "autoStartup must be true or false, got '" + value + "'");
        return Boolean.parseBoolean(value);
    }

    private static Method invocable(Method method, Class<?> type, Object bean) {
        Assert.isTrue(
                method.getReturnType() == void.class,
                "the method must return void. To have a message retried, throw an exception");
        Assert.isTrue(!Modifier.isStatic(method.getModifiers()), "the method must not be static");
        Assert.isTrue(
                !AnnotatedElementUtils.hasAnnotation(method, Async.class)
                        && !AnnotatedElementUtils.hasAnnotation(type, Async.class),
                "with @Async, a message would be acknowledged before it is processed");
        Assert.isTrue(
                !(AopUtils.isCglibProxy(bean) && Modifier.isFinal(method.getModifiers())),
                "the method must not be final, because its bean has a proxy");
        // Spring's selection misses the method of a generic interface, whose parameter types differ.
        Method invocable = Stream.of(bean.getClass().getInterfaces())
                .flatMap(implemented -> Stream.of(implemented.getMethods()))
                .filter(declared ->
                        AopUtils.getMostSpecificMethod(declared, type).equals(method))
                .findFirst()
                .orElseGet(() -> AopUtils.selectInvocableMethod(method, bean.getClass()));
        ReflectionUtils.makeAccessible(invocable);
        return invocable;
    }

    private Filter filter(TriadListener listener, String group) {
        Filter tags = Filter.tags(resolve(listener.tags()));
        if (TagExpression.parse(tags.expression()).tags().contains(TagExpression.ALL_TEXT)) {
            LoggerFactory.getLogger(ListenerScanner.class)
                    .warn(
                            "the tags '{}' of consumer group {} skip the messages with other tags: * means all tags only if it is the whole expression",
                            tags.expression(),
                            group);
        }
        String sql = resolve(listener.sql());
        Assert.isTrue(
                sql.isBlank() || tags.equals(Filter.all()),
                "tags cannot be combined with sql: use TAGS in the expression");
        return sql.isBlank() ? tags : Filter.sql(sql);
    }

    private String name(String attribute, Function<String, @Nullable String> rule) {
        String name = resolve(attribute);
        String problem = rule.apply(name);
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
        return name;
    }

    /** The bean factory alone may leave an unknown property in the text, and such a tag would filter out every message. */
    private String resolve(String attribute) {
        String value = new EmbeddedValueResolver(beans).resolveStringValue(attribute);
        return environment.resolveRequiredPlaceholders(value == null ? "" : value);
    }
}
