package io.distsync.backend.redis;

import static io.distsync.backend.redis.RedisRelay.Restriction.AT_MOST_3999_ARGUMENTS;
import static io.distsync.backend.redis.RedisRelay.Restriction.DECLARED_KEYS;
import static io.distsync.backend.redis.RedisRelay.Restriction.LITERAL_KEYS;
import static io.distsync.backend.redis.RedisRelay.Restriction.NO_INFO_IN_SCRIPTS;
import static io.distsync.backend.redis.RedisRelay.Restriction.NO_SERVER_IDS;
import static io.distsync.backend.redis.RedisRelay.Restriction.SCRIPTS_NEED_A_KEY;

import io.distsync.backend.redis.RedisRelay.Restriction;
import io.distsync.backend.redis.internal.script.Sharding;
import java.util.Set;

/** The profiles of docs/modes/hosted.md, which also says what is assumed. Every profile lacks the administrative commands. */
@SuppressWarnings("ImmutableEnumChecker") // The set is immutable.
enum HostedRedis {
    /** From "Supported and restricted commands" in the ElastiCache User Guide. */
    ELASTICACHE(Sharding.NONE, ""),

    /** From the same page, "Lua scripts", and "Valkey and Redis OSS configuration and limits". */
    ELASTICACHE_SERVERLESS(
            Sharding.PROXY,
            "-client|id -client|info -fcall -function -keys -memory -move -object -psubscribe -punsubscribe -wait",
            SCRIPTS_NEED_A_KEY,
            DECLARED_KEYS,
            NO_SERVER_IDS,
            NO_INFO_IN_SCRIPTS,
            AT_MOST_3999_ARGUMENTS),

    /** From "Restricted commands" in the MemoryDB Developer Guide. */
    MEMORYDB(Sharding.CLUSTER, ""),

    /** From "Product constraints" of Memorystore for Redis. */
    MEMORYSTORE(Sharding.NONE, "-acl -client -cluster -command -object"),

    /** From the compatibility tables for Redis Enterprise and Redis Cloud. */
    REDIS_ENTERPRISE(Sharding.NONE, "-cluster", NO_INFO_IN_SCRIPTS, NO_SERVER_IDS),

    /** From "Database clustering" of Redis Enterprise, on which Azure Managed Redis runs. INFO describes any one shard. */
    AZURE_MANAGED_REDIS(Sharding.PROXY, "-cluster", NO_INFO_IN_SCRIPTS, DECLARED_KEYS),

    /** From the command reference of Upstash, which has no cluster commands. */
    UPSTASH(Sharding.NONE, "-cluster -command", NO_INFO_IN_SCRIPTS, NO_SERVER_IDS),

    /** From Alibaba Cloud's limits on Lua scripts in cluster instances. */
    ALIBABA_PROXY(Sharding.PROXY, "", SCRIPTS_NEED_A_KEY, LITERAL_KEYS);

    final Sharding sharding;
    final String rights;
    final Set<Restriction> restrictions;

    HostedRedis(Sharding sharding, String denied, Restriction... restrictions) {
        this.sharding = sharding;
        this.rights = "~* &* +@all -@admin " + denied;
        this.restrictions = Set.of(restrictions);
    }

    /** Applies the settings that the manual lists for the service. */
    RedisSyncBackend.Builder configure(RedisSyncBackend.Builder builder) {
        if (sharding == Sharding.PROXY) {
            return builder.sharded().allowUndetectedFailovers();
        }
        return restrictions.contains(NO_SERVER_IDS) ? builder.allowUndetectedFailovers() : builder;
    }
}
