"""The one masker hides a secret in every usual spelling, and leaves the rest readable."""

from pathlib import Path

import pytest

from lab.core.privacy import mask_log, mask_patient_data, mask_script, mask_secrets, mask_unknown_words
from lab.core.text import Text
from lab.schema.scripts.export_reader import ExportedStatement

SPELLINGS = r"""
ALTER USER his IDENTIFIED BY hush;
alter user his identified by"a hush; hush" account unlock
ALTER USER his IDENTIFIED⏎  BY /* new */⏎  hush REPLACE "old hush"
CREATE USER a IDENTIFIED BY VALUES 'S:hush;T:hush'
EXECUTE IMMEDIATE 'CREATE USER a IDENTIFIED BY VALUES ''S:hush;T:hush''';
CREATE DATABASE LINK l CONNECT TO a IDENTIFIED BY hush USING 'HIS'
{"stdin": "ALTER USER a IDENTIFIED BY \"a hush\";"}
DBMS_CREDENTIAL.CREATE_CREDENTIAL(username => 'a', password => 'it''s hush')
v_pwd VARCHAR2(30) := 'a hush';
sys/hush@HIS as sysdba
dsn: his/"a@hush"@//db:1521/HIS
/u01/app/bin/sqlplus -s system/hush @/tmp/a.sql
sqlplus "sys/hush as sysdba"
sqlplus {{ user }}/hush@{{ dsn }}
conn c##admin/hush
rman target sys/hush auxiliary sys/hush
sqlldr userid=his/hush control=a.ctl
dgmgrl sys/hush
argv: [expdp, system/hush, full=y]
impdp ENCRYPTION_PASSWORD=hush
orapwd file=orapwXE password=hush,hush
dbca -sysPassword hush
tool --password 'a hush'
resetPassword hush
export DB_PASS=hush
curl -u admin:hush https://bmc
sshpass -p hush ssh db
ipmitool -U admin -P hush power off
fence_ipmilan -a 10.0.0.1 -P -l admin -p hush -o status
/usr/sbin/fence_ilo5 -l admin -p'a hush'
fence_idrac -a bmc \⏎  -p hush
fence_ipmilan -Pp hush --hexadecimal-kg=hush
fence_apc_snmp -c hush -p hush -P hush
fence_apc_snmp --community hush --snmp-priv-passwd=hush
['fence_redfish', '-l', 'admin', '-p', 'hush']
argv: [ipmitool, -P, hush]
sh -c 'fence_ipmilan -p '"'"'a hush'"'"' -o status'
ipmitool -p 623 -k hush -y hush -P hush power off
ipmitool user set password 2 hush
ipmipower -h bmc -u admin -p hush --stat
ipmi-chassis -p hush
racadm -r bmc -u root -p hush serveraction powerstatus
ilorest login bmc -u admin -p hush
redfishtool -r bmc -u admin -p hush Systems
pcs host auth a b -u hacluster -p hush
snmpget -v3 -A hush -X hush pdu
echo oracle:hush | chpasswd
echo "a hush" | passwd --stdin oracle
x: "{{ 'hush' | password_hash('sha512') }}"
  oracle_password_sys: a long hush
  - ansible_become_pass: >-⏎      hush⏎      hush
passwords:⏎  sys: hush⏎  system: hush
vars: {dbpass: hush, user: a}
db_cluster_auth_key = hush
<password>a hush</password>
<property name="password" value="a hush"/>
数据库密码：hush
Authorization: Basic hush
Set-Cookie: a=1; b=hush
with Bearer hush
/login?PWD=hush&a=1
{"password": "a hush"}
access_token=hush
/a;jsessionid=hush
jdbc:oracle:thin:his/hush@db
amqp://his:hush@hush@queue
eyJa.hush.c
-----BEGIN RSA PRIVATE KEY-----⏎hush⏎-----END RSA PRIVATE KEY-----
"""
HARMLESS = """
ORA-01017: invalid username/password; jdbc:oracle:thin:@//db:1521/his
ORA-28001: the password has expired
dbservers: db_cluster_timing_overrides = {'token': 6000}
    token: 6000
sqlplus -s / as sysdba @/tmp/scripts/a.sql
/etc/systemd/system/ce@00.service and multi-user.target.wants/ce@01.service
ALTER PROFILE DEFAULT LIMIT PASSWORD_LIFE_TIME 90
the rehearsal did not pass: outage
fence_ipmilan -P -a bmc -o status
mkdir -p /tmp/a
ipmitool -p 623 power status
cannot connect to db-scan:1521/HIS
rolling it back leaves dbserver-a: /etc/his/password (changed)
ORA-01918 (a.sql: ALTER USER a IDENTIFIED BY ***): the change cannot be made
"""


@pytest.mark.parametrize("line", SPELLINGS.strip().splitlines())
def test_a_secret_is_masked_and_the_next_lines_are_not(line: str) -> None:
    masked = mask_secrets(line.replace("⏎", "\n") + HARMLESS)
    assert "hush" not in masked
    assert masked.endswith(HARMLESS)


def test_a_known_secret_is_masked_anywhere_in_both_languages() -> None:
    masked = mask_secrets(Text("a hush aHVzaA==", "甲hush"), known=["hush", ""])
    assert isinstance(masked, Text)
    assert (masked.en, masked.zh) == ("a *** ***", "甲***")


@pytest.mark.parametrize("padding", range(25, 45, 4))
def test_a_statement_is_masked_before_it_is_shortened(padding: int) -> None:
    assert "zz" not in ExportedStatement(Path("a.sql"), f"CALL {'p' * padding}('his/{'z' * 30}@HIS')").place_and_start


@pytest.mark.parametrize(
    ("text", "masked"),
    [
        ("tel.13900001234 id_110101190001011239", "tel.*** id_***"),
        ("+86 139 0000 1234, 139-0000-1234, (021)12345678", "+86 ***, ***, ***"),
        (r'"\u540d13900001234\n13900001234" /?tel%3D13900001234', r'"\u540d***\n***" /?tel%3D***'),
        ("ORA-20001: no bed for\n王芳\nORA-06512: at line 3", "ORA-20001: ***\nORA-06512: at line 3"),
        ("ORA-01722: invalid number 'O''Brien', 'O'Brien' here", "ORA-01722: invalid number ***, *** here"),
        ("失败ORA-20001: 王芳", "失败ORA-20001: ***"),
    ],
)
def test_patients_data_are_masked_in_every_spelling(text: str, masked: str) -> None:
    assert mask_patient_data(text) == mask_patient_data(masked) == masked


def test_times_hashes_and_keys_are_no_identifiers() -> None:
    text = "0.13900001234 s at 1799211478.123456, a13900001234f, 477255aa-database-7-hire, 2027-01-06 04:58:26"
    assert mask_patient_data(text) == text


def test_an_error_in_a_log_ends_with_its_entry() -> None:
    assert mask_log("a: ORA-20001: no bed\n   王芳\nb: 'next'\n") == "a: ORA-20001: ***\nb: 'next'\n"


def test_a_patients_number_is_masked_in_a_programs_message() -> None:
    message = "assert [(100234, 'ZY0042', 3.14159)] == 2000; TNS-12541"
    assert mask_unknown_words(message, "assert n == 2000") == "assert [(***, '******', 3.14159)] == 2000; TNS-12541"


def test_only_the_words_of_the_source_stay_in_a_programs_message() -> None:
    message = "assert [('王芳', 'Chen Min', 12, date(1958, 4, 16))] == 'active'; Permission denied ORA-00942"
    assert mask_unknown_words("'1101011...001234'", "") == "'***'"
    masked = mask_unknown_words(message, "assert state == 'active'")
    assert masked == "assert [('***', '*** ***', 12, ***(***))] == 'active'; Permission denied ORA-00942"


@pytest.mark.parametrize(
    "script",
    [
        "UPDATE patients p SET name = 'hush', phone = 13812345678 WHERE id = 7;",
        "insert into settings values ('db', 'a; hush')",
        "INSERT INTO t -- the ward's list\nVALUES (N'O''hush', q'[it's hush]')\n/",
        "DELETE patients WHERE name IN ('hush');",
        "BEGIN IF x THEN a('hush'); END IF; b('hush'); END;\n/",
        "EXEC his.rename_patient(7, 'hush')",
        "- name: Begin the ward's update\n  shell: 'sqlplus <<< \"UPDATE t SET n = ''hush'';\"'",
    ],
)
def test_a_script_loses_the_values_of_rows(script: str) -> None:
    assert "hush" not in mask_script(script)
    assert "13812345678" not in mask_script(script)


@pytest.mark.parametrize(
    "script",
    [
        "DELETE FROM t WHERE n < 3;\nALTER TABLE t ADD kind CHAR(1) DEFAULT 'N';",
        "UPDATE t SET n = 1\n/\nCOMMENT ON TABLE t IS 'fees'",
        "BEGIN EXECUTE IMMEDIATE 'DROP INDEX old_one'; END;",
        "- name: Update the package, and begin\n  copy: {mode: '0644'}",
    ],
)
def test_a_script_keeps_what_a_reviewer_needs(script: str) -> None:
    assert mask_script(script) == script
