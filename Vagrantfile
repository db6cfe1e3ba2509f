# The lab in one virtual machine:  vagrant up && vagrant ssh -c 'lab rehearse'
# This file needs no other: it works in a checkout, in a site's repository, or beside a box. See docs/how-to/install.md.
require "digest"
require "json"
require "open3"
require "resolv"
require "securerandom"
require "tmpdir"
require "zlib"

# Files are copied through SSH. A shared folder would let the machine's users read and change the host's files.
module FailoverLab
  NO_BOX = "failover-lab-missing" # Vagrant wants a name even for a machine that exists
  SECRET_NAME = %r{(\A|/)(production|secrets)/|\.(password|dmp|dmp\.enc|har)\z}i
  PRIVATE_KEY = /^-----BEGIN [A-Z ]*PRIVATE KEY-----/
  UNSAFE_NAME = %r{\A/|(\A|/)(\.|(con|prn|aux|nul|com\d|lpt\d)([./]|\z))|[\\:*?"<>|\x00-\x1f]}i

  # Runs in the machine. A file is replaced only if it is still as the host sent it. Answers with those that were kept.
  RECEIVE_FILES = <<~'PYTHON'
    for name, mode, encoded in request["files"]:
        content, path = base64.b64decode(encoded), Path(request["folder"], name)
        history = Path.home() / ".vagrant-received" / hashlib.sha256(name.encode()).hexdigest()
        last_sent, new = history.read_bytes() if history.exists() else None, hashlib.sha256(content).digest()
        history.parent.mkdir(exist_ok=True)
        try:
            current = hashlib.sha256(path.read_bytes()).digest() if os.path.lexists(path) else None
            if current and new == last_sent:
                continue
            if current not in (None, last_sent, new):
                raise FileExistsError
            path.parent.mkdir(parents=True, exist_ok=True)
            part = path.with_name(".vagrant-part")
            part.write_bytes(content)
            part.chmod(mode)
            part.replace(path)
            history.write_bytes(new)
        except (FileExistsError, IsADirectoryError, NotADirectoryError, FileNotFoundError, PermissionError):
            answer(name)
  PYTHON

  # Runs in the machine. Answers with each result or paper that the host does not have yet.
  SEND_REPORTS = <<~'PYTHON'
    for prefix, top in request["folders"].items():
        for folder, subfolders, files in os.walk(os.path.expanduser(top)):
            subfolders[:] = [name for name in subfolders if not name.startswith(".")]
            for path in (Path(folder, name) for name in files if not name.startswith(".")):
                name = Path(prefix, path.relative_to(os.path.expanduser(top)))
                wanted = "runs" in name.parts or name.suffix in (".pdf", ".docx", ".xlsx", ".ics")
                with contextlib.suppress(FileNotFoundError, UnicodeError):
                    version = f"{path.lstat().st_size} {path.lstat().st_mtime_ns}"
                    if wanted and path.is_file() and not path.is_symlink() and request["known"].get(str(name)) != version:
                        answer([str(name), version, base64.b64encode(path.read_bytes()).decode()])
  PYTHON

  PREPARE = <<~'SHELL'
    set -eu
    [ -e /opt/lab-bundle ] || dpkg --status git make python3-venv >/dev/null 2>&1 ||
      { apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -qq -y git make python3-venv; }
    install -d -o "$SUDO_USER" /vagrant
    echo 'Defaults env_keep += "LAB_*"' >/etc/sudoers.d/lab
    echo 'export LAB_LISTEN_ADDRESS=0.0.0.0 LAB_FOLDER=~'"$SUDO_USER"' PATH=/opt/lab-sudo:$PATH' >/etc/profile.d/lab.sh
    printf '#!/bin/sh\nexec sudo /usr/local/bin/lab "$@"\n' | install -D /dev/stdin /opt/lab-sudo/lab
  SHELL

  INSTALL = <<~'SHELL'
    set -eu
    if [ -e /opt/lab-bundle ]; then
      [ -e /opt/lab-bundle.installed ] || { python3 /opt/lab-bundle install; sync; touch /opt/lab-bundle.installed; }
    elif [ -e /vagrant/lab/cli ]; then
      make --silent -C /vagrant environment
      [ -e /usr/local/bin/lab ] || ln -sf /vagrant/.venv/bin/lab /usr/local/bin/lab
    elif [ ! -e /usr/local/bin/lab ]; then
      echo 'The lab is not installed: this box has no bundle, and this folder is no git checkout of the lab.' \
        'Run "vagrant upload BUNDLE", then "sudo python3 BUNDLE install" in the machine.' >&2
    fi
  SHELL

  module_function

  # Returns an environment variable. Ends Vagrant with status 2 if the block finds its value invalid.
  def setting(name, default, expected)
    value = ENV[name].to_s.empty? ? default : ENV[name].strip
    return value if yield value

    $stderr.puts "Vagrantfile: #{name} is #{value.inspect}. Set it to #{expected}"
    exit! 2
  end

  # Ends Vagrant with status 2 if a machine is to be created, and there is no box to create it from.
  def require_box(machine)
    return if machine.id || machine.config.vm.box != NO_BOX

    $stderr.puts "Vagrantfile: there is no box. Run `sudo make box` in a checkout of the lab on Debian, " \
                 "and put dist/failover-lab-#{machine.provider_name}.box beside this file. Or name a box with LAB_BOX"
    exit! 2
  end

  # Returns an environment variable that must be a whole number in this range.
  def number(name, default, range)
    setting(name, default.to_s, "a number from #{range.min} to #{range.max}") { |text| text.match?(/\A\d+\z/) && range.cover?(text.to_i) }.to_i
  end

  # Returns name, mode and Base64 content of the files that git tracks in this folder, without links and secrets.
  def tracked_files(folder, ui)
    listing, error, status = Open3.capture3("git", "-C", folder.to_s, "ls-files", "--stage", "-z", binmode: true) if Vagrant::Util::Which.which("git")
    ui.info("No files are copied to /vagrant: #{error&.lines&.first&.strip || 'git is not installed'}") unless status&.success?
    String.new(listing.to_s, encoding: "UTF-8").scrub.split("\0").map do |entry|
      name = entry.split("\t", 2).last
      path = folder.realpath.join(name)
      next unless path.file? && path.realpath == path

      if name.match?(SECRET_NAME) || (content = path.binread).match?(PRIVATE_KEY)
        ui.warn("Not copied, because it may hold passwords or patients: #{name}")
        next
      end
      content = content.gsub("\r\n", "\n") if content.match?(/\A#!.*\r\n/) # git on Windows has converted a script
      [name, entry.start_with?("100755") ? 0o755 : 0o644, [content].pack("m0")]
    end.compact
  end

  # Runs Python code in the machine, with the variable `request`. Yields each value that the code passes to `answer`.
  def run_python(machine, code, request, sudo:)
    remote = "/tmp/lab-transfer-#{SecureRandom.hex}"
    Dir.mktmpdir do |folder|
      File.binwrite("#{folder}/script", <<~PYTHON + code + "output.close()\n")
        import base64, contextlib, gzip, hashlib, json, os, zlib
        from pathlib import Path
        request = json.loads(zlib.decompress(base64.b64decode("#{[Zlib.deflate(request.to_json)].pack('m0')}")))
        output = gzip.open(__file__, "wt", 1, "utf-8")
        answer = lambda value: output.write(json.dumps(value, ensure_ascii=False) + "\\n")
      PYTHON
      machine.communicate.execute("mkdir -m 700 #{remote}")
      machine.communicate.upload("#{folder}/script", "#{remote}/file")
      machine.communicate.execute("python3 -I -X utf8 #{remote}/file", sudo: sudo) # replaces the file with its answers
      machine.communicate.download("#{remote}/file", "#{folder}/answers")
      machine.communicate.execute("rm -r #{remote}")
      Zlib::GzipReader.open("#{folder}/answers") { |lines| lines.each_line { |line| yield JSON.parse(line.force_encoding("UTF-8")) } }
    end
  end

  # Copies the tracked files into this folder of the machine. It never deletes a file, or overwrites a changed one.
  def send_tracked_files(machine, folder = "/vagrant")
    request = { folder: folder, files: tracked_files(machine.env.root_path, machine.ui) }
    run_python(machine, RECEIVE_FILES, request, sudo: false) do |name|
      machine.ui.warn("Changed on both sides; the machine keeps its own #{name.inspect}. Move it away there to get the host's.")
    end
  end

  # Returns what an earlier transfer has stored in a JSON file, by file name.
  def read_index(path)
    JSON.parse(path.read(encoding: "UTF-8"))
  rescue SystemCallError, JSON::ParserError
    {}
  end

  # Renames a file of the host, as plan.docx to plan.host-1.docx, unless it has one of these SHA-256 digests.
  def keep_if_edited(path, digests)
    return if !path.file? || digests.include?(Digest::SHA256.file(path).hexdigest)

    kept = (1..).lazy.map { |number| path.sub_ext(".host-#{number}#{path.extname}") }.find { |name| !name.exist? }
    path.rename(kept)
    $stderr.puts "Changed on both sides; the host's own copy is now #{kept.to_s.inspect}"
  end

  # Copies new results and papers to runs/vm on the host. The names come from the machine, and are not trusted.
  def fetch_reports(machine, folders = { "" => "~#{machine.ssh_info[:username]}", "vagrant" => "/vagrant" })
    target, index = machine.env.root_path.join("runs", "vm"), machine.data_dir.join("reports.json")
    known = read_index(index).select { |name, _| target.join(name).file? }
    digests = read_index(digest_index = machine.data_dir.join("report-digests.json")) # of the files as they were fetched
    run_python(machine, SEND_REPORTS, { folders: folders, known: known }, sudo: true) do |name, version, encoded|
      next $stderr.puts("Not copied to the host, because of its name: #{name.inspect}") if name.match?(UNSAFE_NAME)

      path, content = target.join(name), encoded.unpack1("m0")
      digest = Digest::SHA256.hexdigest(content)
      unless digest == digests[name] && path.file? # the machine has only touched it
        keep_if_edited(path, [digests[name], digest])
        path.dirname.mkpath
        path.binwrite(content)
      end
      known[name], digests[name] = version, digest
    rescue SystemCallError => error # for example, it is open in Word
      $stderr.puts "Not copied to the host: #{error.message.inspect}"
    end
    digest_index.binwrite(digests.to_json)
    index.binwrite(known.to_json)
  end

  # Fetches the reports if the machine is running. A failure is only a warning, so that a broken machine can be stopped.
  def try_to_fetch_reports(machine)
    fetch_reports(machine) if machine.state.id == :running
  rescue StandardError => error
    $stderr.puts "The reports were not copied to the host: #{error.message.lines.first.to_s.strip.inspect}. Try `vagrant provision`"
  end

  # Copies the files in, installs the lab if necessary, and copies the reports out.
  class Provisioner < Vagrant.plugin("2", :provisioner)
    def provision
      show_output = proc { |_, text| machine.ui.detail(text.chomp) unless text.strip.empty? }
      machine.communicate.sudo("(#{PREPARE}) </dev/null", &show_output)
      FailoverLab.send_tracked_files(machine)
      machine.communicate.sudo("(#{INSTALL}) </dev/null", &show_output)
      FailoverLab.fetch_reports(machine)
    end
  end

  # Fetches the reports when `vagrant ssh` ends. A trigger cannot: Vagrant would replace its own process with ssh.
  class FetchReportsAfterSsh
    def initialize(app, _env)
      @app = app
    end

    def call(env)
      env[:ssh_opts] = env[:ssh_opts].to_h.merge(subprocess: true)
      @app.call(env)
      FailoverLab.try_to_fetch_reports(env[:machine])
    end
  end

  class Plugin < Vagrant.plugin("2")
    name "failover-lab"
    provisioner(:lab) { Provisioner }
    action_hook(:fetch_reports) do |hook|
      [Vagrant::Action::Builtin::SSHExec, Vagrant::Action::Builtin::SSHRun].each { |ssh| hook.before(ssh, FetchReportsAfterSsh) }
    end
  end
end unless defined?(FailoverLab)

Vagrant.configure("2") do |config|
  box = FailoverLab.setting("LAB_BOX", "", "a box's name, or an existing .box file") { |name| !name.end_with?(".box") || File.file?(name) }
  cpus = FailoverLab.number("LAB_VM_CPUS", 4, 2..256)
  memory = FailoverLab.number("LAB_VM_MEMORY", 8192, 3072..1_048_576) # MiB; Oracle XE needs 10240
  address = FailoverLab.setting("LAB_VM_ADDRESS", "127.0.0.1", "an IPv4 address of this computer") { |text| text.match?(Resolv::IPv4::Regex) }

  config.vm.box = box.empty? ? FailoverLab::NO_BOX : box
  config.trigger.before(:up) { |trigger| trigger.ruby { |_, machine| FailoverLab.require_box(machine) } }
  config.vm.box_check_update = false
  config.vm.synced_folder ".", "/vagrant", disabled: true
  config.vm.provision :lab, run: "always"
  config.vm.post_up_message = "Run `vagrant ssh`, then `lab rehearse`. When you log out, the reports are copied to runs/vm."
  config.trigger.before(:halt, :suspend, :destroy) { |trigger| trigger.ruby { |_, machine| FailoverLab.try_to_fetch_reports(machine) } }

  { "LAB_VM_CONSOLE_PORT" => 8900, "LAB_VM_EXERCISE_PORT" => 8443 }.each do |variable, default|
    port = FailoverLab.number(variable, default, 1025..65_535) # the same on both sides, so that printed addresses work
    config.vm.network "forwarded_port", guest: port, host: port, host_ip: address
  end

  %w[virtualbox libvirt].each do |provider|
    config.vm.provider provider do |vm, override|
      vm.cpus = cpus
      vm.memory = memory
      vm.check_guest_additions = false if provider == "virtualbox"
      candidates = box.empty? ? %w[. dist].map { |folder| File.join(__dir__, folder, "failover-lab-#{provider}.box") } : [box]
      if (file = candidates.find { |path| File.file?(path) })
        override.vm.box = "failover-lab-#{File.mtime(file).to_i}" # Vagrant imports each name only once
        override.vm.box_url = File.expand_path(file)
      end
    end
  end
end
