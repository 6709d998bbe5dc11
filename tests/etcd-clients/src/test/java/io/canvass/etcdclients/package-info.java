/** Tests with jetcd, the Java client of the etcd project. */
@NullMarked
package io.canvass.etcdclients;

import org.jspecify.annotations.NullMarked;
