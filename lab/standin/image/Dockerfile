# The stand-in: PostgreSQL behind our TNS/TTC server, with the container contract of gvenzl/oracle-xe.
# Context (made by lab/replica/images/standin.py): libraries.tar.gz (the locked ones), standin/, files/
# The base image (lab/replica/images/base.py) has PostgreSQL and Python.
ARG BASE_IMAGE
FROM ${BASE_IMAGE}
RUN groupadd --gid 54321 oinstall && useradd --uid 54321 --gid oinstall --home-dir /opt/oracle --shell /bin/bash oracle \
 && sed -i 's/^# *\(en_US.UTF-8\)/\1/' /etc/locale.gen && locale-gen >/dev/null && systemctl mask postgresql.service
ADD libraries.tar.gz /opt/oracle/standin/lib
COPY standin /opt/oracle/standin/lib/standin
COPY files/bin /opt/oracle/bin
COPY files/etc /opt/oracle/standin/etc
RUN chmod 0755 /opt/oracle/bin/* /opt/oracle/standin/lib/standin/tools/probe.py \
 && ln -s ../standin/lib/standin/tools/probe.py /opt/oracle/bin/dbprobe && python3 -m compileall -q /opt/oracle/standin/lib \
 && for name in expdp impdp lab-dumpcheck sqlplus healthcheck.sh; do ln -sf /opt/oracle/bin/$name /usr/local/bin/$name || exit; done \
 && ln -sf /opt/oracle/bin/container-entrypoint.sh /opt/oracle/bin/healthcheck.sh /opt/oracle/ \
 && mkdir -p /opt/oracle/oradata /opt/oracle/admin/dpdump /container-entrypoint-initdb.d /container-entrypoint-startdb.d \
 && chown -R oracle:oinstall /opt/oracle/standin/etc \
 && chown oracle:oinstall /opt/oracle /opt/oracle/oradata /opt/oracle/admin /opt/oracle/admin/dpdump \
 && /opt/oracle/bin/dbtemplate && install -d -o oracle -g oinstall -m 0755 /run/standin /var/log/standin
# What a DBA's scripts expect. ORACLE_HOME is that of Oracle's XE image; only a login shell and oraenv set it, as on a real server.
COPY files/environment/oraenv files/environment/dbhome /usr/local/bin/
COPY --chown=oracle:oinstall files/environment/oratab /etc/oratab
COPY --chown=oracle:oinstall files/environment/bash_profile /opt/oracle/.bash_profile
RUN chmod 0755 /usr/local/bin/oraenv /usr/local/bin/dbhome \
 && . /opt/oracle/.bash_profile && mkdir -p $ORACLE_HOME/bin $ORACLE_HOME/network/admin \
 && ln -s /opt/oracle/bin/sqlplus /opt/oracle/bin/expdp /opt/oracle/bin/impdp /usr/local/bin/oraenv /usr/local/bin/dbhome $ORACLE_HOME/bin \
 && chown -hR oracle:oinstall /opt/oracle/product && ln -s /opt/oracle /home/oracle
ENV PATH=/opt/oracle/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin ORACLE_SID=XE
EXPOSE 1521
HEALTHCHECK --interval=10s --timeout=3s --start-period=30s CMD ["/opt/oracle/bin/healthcheck.sh"]
# A container by itself runs the database; a database server of a lab is started with /sbin/init instead.
CMD ["/opt/oracle/bin/container-entrypoint.sh"]
