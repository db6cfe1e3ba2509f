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
ENV PATH=/opt/oracle/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin ORACLE_SID=XE
EXPOSE 1521
HEALTHCHECK --interval=10s --timeout=3s --start-period=30s CMD ["/opt/oracle/bin/healthcheck.sh"]
# A container by itself runs the database; a database server of a lab is started with /sbin/init instead.
CMD ["/opt/oracle/bin/container-entrypoint.sh"]
