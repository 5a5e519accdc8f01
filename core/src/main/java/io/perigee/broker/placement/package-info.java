/**
 * The broker's stored copy of the cluster's placements: which brokers have which topics. NameServers store nothing, so
 * they get the placements back from here, and their routes still name a broker that is away.
 */
package io.perigee.broker.placement;
