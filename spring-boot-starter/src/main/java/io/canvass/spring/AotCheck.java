package io.canvass.spring;

import java.util.List;

import io.canvass.spring.discovery.DiscoveryAutoConfiguration;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.Assert;

/**
 * Spring AOT chooses the beans at build time. This stops an application whose settings ask for beans that its build has
 * left out. Without AOT, none of the starter's beans is defined at this event.
 */
final class AotCheck implements ApplicationListener<ApplicationPreparedEvent> {
    @Override
    public void onApplicationEvent(ApplicationPreparedEvent event) {
        ConfigurableApplicationContext context = event.getApplicationContext();
        Binder binder = Binder.get(context.getEnvironment());
        if (context.containsBeanDefinition("canvassNoImport")) {
            Assert.state(!binder.bind("canvass.enabled", Boolean.class).orElseGet(() -> true)
                    || binder.bind("canvass.nodes", Bindable.listOf(String.class)).orElseGet(List::of).isEmpty(),
                    builtWith("canvass.enabled=false") + " To build without the store, leave canvass.nodes empty,"
                            + " and make the imports optional.");
        }
        if (context.containsBeanDefinition("canvassLockRegistry")) {
            Assert.state(context.containsBeanDefinition("canvassLeadership")
                    || !context.getEnvironment().containsProperty("canvass.leader.role"),
                    builtWith("no canvass.leader.role"));
        }
        if (context.containsBeanDefinition("canvassConfigReloader")) {
            Assert.state(context.containsBeanDefinition(DiscoveryAutoConfiguration.class.getName())
                    || !binder.bind("canvass.discovery.enabled", Boolean.class).orElseGet(() -> false),
                    builtWith("canvass.discovery.enabled=false"));
        }
    }

    private static String builtWith(String setting) {
        return "Spring AOT has built this application with " + setting + ", so it lacks beans that its settings need."
                + " Give this setting the same value in the build.";
    }
}
